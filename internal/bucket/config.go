// Package bucket stores objects under a prefix of an S3-compatible bucket. A marker ties the
// prefix to one data folder, and to either backups or live blobs. Every upload and deletion checks
// the marker first, and only a takeover changes the owner.
package bucket

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"os"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/minio/minio-go/v7/pkg/s3utils"

	"hearth/internal/base/lazyregexp"
)

const (
	scheme = "s3://"

	defaultEndpoint = "s3.amazonaws.com"

	// maxField limits the address, the endpoint and each part of a key, in bytes. With the
	// longest object name, a prefix stays below S3's limit of 1,024.
	maxField = 512
)

// Config locates a prefix in a bucket. Printing it shows only the URL.
type Config struct {
	URL      string // s3://BUCKET/PREFIX
	Endpoint string // empty for Amazon S3
	Region   string // empty to ask the server

	KeyID, Secret string
	Token         string // of temporary credentials
}

// String returns the URL.
func (c Config) String() string { return c.URL }

// GoString returns the URL.
func (c Config) GoString() string { return c.URL }

// IsURL reports whether text names a bucket instead of a path.
func IsURL(text string) bool {
	return strings.HasPrefix(strings.ToLower(strings.TrimSpace(text)), scheme)
}

// Location identifies the prefix, whatever the key. c must be clean.
func (c Config) Location() string { return c.URL + " " + c.Endpoint }

// OrEnvironment completes c from the AWS_* variables. Their region goes only with their key.
func (c Config) OrEnvironment() Config {
	c.Endpoint = cmp.Or(c.Endpoint, os.Getenv("AWS_ENDPOINT_URL_S3"), os.Getenv("AWS_ENDPOINT_URL"))
	if !c.HasKey() {
		c.Region = cmp.Or(c.Region, os.Getenv("AWS_REGION"), os.Getenv("AWS_DEFAULT_REGION"))
		c.KeyID = os.Getenv("AWS_ACCESS_KEY_ID")
		c.Secret = os.Getenv("AWS_SECRET_ACCESS_KEY")
		c.Token = os.Getenv("AWS_SESSION_TOKEN")
	}
	return c
}

// HasKey reports whether c has credentials, or a part of them.
func (c Config) HasKey() bool { return c.KeyID != "" || c.Secret != "" }

// WithKey returns c with the credentials of other.
func (c Config) WithKey(other Config) Config {
	c.KeyID = other.KeyID
	c.Secret = other.Secret
	c.Token = other.Token
	return c
}

// OrKey is like WithKey, unless c has credentials.
func (c Config) OrKey(other Config) Config {
	if c.HasKey() {
		return c
	}
	return c.WithKey(other)
}

var regionPattern = lazyregexp.New(`^[\w.-]{0,64}$`)

// Clean validates c and returns its canonical form. Errors never quote a field, because
// people paste keys into the wrong one.
func (c Config) Clean() (Config, error) {
	for _, field := range []*string{&c.URL, &c.Endpoint, &c.Region, &c.KeyID, &c.Secret} {
		*field = strings.TrimSpace(*field)
		if len(*field) > maxField || !utf8.ValidString(*field) || strings.ContainsFunc(*field, unicode.IsControl) {
			return c, fmt.Errorf("a bucket's address, endpoint, region and key must each be one line of at most %d bytes", maxField)
		}
	}
	if !IsURL(c.URL) {
		return c, errors.New("the bucket's address must have the form s3://BUCKET/PREFIX")
	}

	c.URL = scheme + strings.TrimRightFunc(c.URL[len(scheme):], func(r rune) bool { return r == '/' || unicode.IsSpace(r) })
	name, prefix := c.split()
	badElement := func(e string) bool { return e == "" || e == "." || e == ".." }
	switch {
	case s3utils.CheckValidBucketName(name) != nil || strings.Contains(name, ":"):
		return c, errors.New("in s3://BUCKET/PREFIX, BUCKET must be 3 to 63 letters, digits, dots or hyphens; give the server as the endpoint")
	case strings.ContainsAny(prefix, `?\`) || prefix != "" && slices.ContainsFunc(strings.Split(strings.TrimSuffix(prefix, "/"), "/"), badElement):
		return c, errors.New(`in s3://BUCKET/PREFIX, PREFIX must be a path without "?", "\", "//" and ".."`)
	case !regionPattern().MatchString(c.Region):
		return c, errors.New("the region must be a name such as eu-central-1")
	}

	var err error
	c.Endpoint, err = cleanEndpoint(c.Endpoint, name)
	return c, err
}

// split returns the bucket's name and the prefix, which is empty or ends with a slash.
func (c Config) split() (name, prefix string) {
	name, prefix, _ = strings.Cut(c.URL[len(scheme):]+"/", "/")
	return name, prefix
}

var hostPattern = lazyregexp.New(`^[\w.:\[\]-]+$`)

// cleanEndpoint returns the scheme and host of an endpoint. Some providers show it with the
// bucket's name as its path.
func cleanEndpoint(text, name string) (string, error) {
	if text == "" {
		return "", nil
	}
	if !strings.Contains(text, "://") {
		text = "https://" + text
	}

	u, err := url.Parse(text)
	if err != nil || u.Scheme != "https" && u.Scheme != "http" || u.Hostname() == "" || u.User != nil || u.RawQuery != "" ||
		len(text) > maxField || !hostPattern().MatchString(u.Host) || !slices.Contains([]string{"", name}, strings.Trim(u.Path, "/")) {
		return "", errors.New("the endpoint must be a server's address without a path or key, such as https://s3.example.com")
	}
	if addr, err := netip.ParseAddr(u.Hostname()); err == nil && u.Scheme == "http" && !isPrivate(addr) {
		return "", errPlainHTTP
	}
	return u.Scheme + "://" + strings.ToLower(u.Host), nil
}

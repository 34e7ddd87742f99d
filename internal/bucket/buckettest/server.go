// Package buckettest serves an in-memory bucket on loopback for tests.
package buckettest

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"

	"hearth/internal/bucket"
)

// The bucket and its key. The server checks the key's ID, but no signature.
const (
	Name   = "home"
	KeyID  = "TESTKEYID"
	Secret = "test-secret-value"
)

// Server has one bucket.
type Server struct {
	URL string

	t       testing.TB
	objects *s3mem.Backend
	handler http.Handler
	hook    atomic.Pointer[Hook]
}

// A Hook sees each request first, and reports whether it has answered it.
type Hook func(w http.ResponseWriter, r *http.Request) bool

// Start starts a server that stops with the test.
func Start(t testing.TB) *Server {
	s := &Server{t: t, objects: s3mem.New()}
	s.check(s.objects.CreateBucket(Name))
	s.Intercept(nil)

	s.handler = gofakes3.New(s.objects).Server()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch hook := *s.hook.Load(); {
		case hook != nil && hook(w, r):
		case !strings.Contains(r.Header.Get("Authorization"), "="+KeyID+"/"):
			Refuse(w, http.StatusForbidden, "InvalidAccessKeyId", "unknown key")
		default:
			s.handler.ServeHTTP(w, r)
		}
	}))
	t.Cleanup(server.Close)
	s.URL = server.URL
	return s
}

func (s *Server) check(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// Config returns the address and key of a prefix.
func (s *Server) Config(prefix string) bucket.Config {
	return bucket.Config{URL: "s3://" + Name + "/" + prefix, Endpoint: s.URL, KeyID: KeyID, Secret: Secret}
}

// Intercept replaces the hook, which may be nil.
func (s *Server) Intercept(h Hook) { s.hook.Store(&h) }

// Down is a hook that closes each connection.
func Down(http.ResponseWriter, *http.Request) bool { panic(http.ErrAbortHandler) }

// Expire is a hook that gives each object an expiry date, as a lifecycle rule does.
func Expire(w http.ResponseWriter, r *http.Request) bool {
	if r.URL.RawQuery == "" {
		w.Header().Set("X-Amz-Expiration", `expiry-date="Fri, 01 Jan 2100 00:00:00 GMT", rule-id="tidy"`)
	}
	return false
}

// blobClass matches a blob in a listing.
var blobClass = regexp.MustCompile(`(/[0-9a-f]{64}</Key>)((?s:.*?))(<StorageClass>\w+</StorageClass>\s*)?(</Contents>)`)

// Archive returns a hook that lists all blobs in a storage class, and leaves the other objects alone.
func (s *Server) Archive(class string) Hook {
	return func(w http.ResponseWriter, r *http.Request) bool {
		if !r.URL.Query().Has("list-type") {
			return false
		}

		listing := httptest.NewRecorder()
		s.handler.ServeHTTP(listing, r)
		fmt.Fprint(w, blobClass.ReplaceAllString(listing.Body.String(), "$1$2<StorageClass>"+class+"</StorageClass>$4"))
		return true
	}
}

// Refuse answers with an S3 error.
func Refuse(w http.ResponseWriter, status int, code, message string) {
	w.WriteHeader(status)
	fmt.Fprintf(w, "<Error><Code>%s</Code><Message>%s</Message></Error>", code, message)
}

// Objects returns the content of the objects under a prefix, by the rest of their keys.
func (s *Server) Objects(prefix string) map[string][]byte {
	list, err := s.objects.ListBucket(Name, &gofakes3.Prefix{HasPrefix: true, Prefix: prefix}, gofakes3.ListBucketPage{})
	s.check(err)

	objects := make(map[string][]byte)
	for _, c := range list.Contents {
		object, err := s.objects.GetObject(Name, c.Key, nil)
		s.check(err)
		objects[strings.TrimPrefix(c.Key, prefix)], err = io.ReadAll(object.Contents)
		s.check(err)
	}
	return objects
}

// Put stores an object, as another program would.
func (s *Server) Put(key string, data []byte) {
	meta := map[string]string{"Last-Modified": "Thu, 01 Jan 2026 00:00:00 GMT"}
	_, err := s.objects.PutObject(Name, key, meta, bytes.NewReader(data), int64(len(data)), nil)
	s.check(err)
}

// Delete deletes an object, as another program would.
func (s *Server) Delete(key string) {
	_, err := s.objects.DeleteObject(Name, key)
	s.check(err)
}

package bucket

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
	"golang.org/x/time/rate"
)

// maxDeletion is the most objects that S3 deletes in one request.
const maxDeletion = 1000

// Client reads and writes the objects under a prefix. Names are relative to the prefix. It is
// safe for concurrent use.
type Client struct {
	config       Config
	name, prefix string
	owner        Owner
	core         *minio.Core
	transport    transports
	limiter      *rate.Limiter
	risks        risks
	answered     atomic.Bool // a request has succeeded
	noChecksum   atomic.Bool // the server refuses x-amz-checksum-sha256
}

// Open returns a client that writes as owner. The environment supplies what c lacks; there
// is no other source of credentials. It does no I/O. The caller must close the client.
func Open(c Config, owner Owner) (*Client, error) {
	c, err := c.OrEnvironment().Clean()
	if err != nil {
		return nil, err
	}
	if c.KeyID == "" || c.Secret == "" {
		return nil, fmt.Errorf("%s: %w: store the key ID and its secret, or set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY", c.URL, errNoKey)
	}

	host, plain := strings.CutPrefix(c.Endpoint, "http://")
	host = cmp.Or(strings.TrimPrefix(host, "https://"), defaultEndpoint)
	client := &Client{config: c, owner: owner}
	client.transport = transports{prompt: newTransport(!plain, stallTimeout), patient: newTransport(!plain, patientStallTimeout)}
	client.name, client.prefix = c.split()
	client.limiter = rate.NewLimiter(rate.Inf, limitStep)
	client.risks.cold = make(map[string]bool)

	client.core, err = minio.NewCore(host, &minio.Options{
		Creds: credentials.NewStaticV4(c.KeyID, c.Secret, c.Token), Region: c.Region,
		Secure: !plain, Transport: expiryTransport{RoundTripper: client.transport, risks: &client.risks}, MaxRetries: 1,
	})
	if err != nil {
		return nil, fmt.Errorf("invalid endpoint: %w", err)
	}
	return client, nil
}

// SetLimit limits the uploads that start from now on to a total of bytes per second. 0 lifts
// the limit.
func (c *Client) SetLimit(bytes int64) {
	if bytes == 0 {
		c.limiter.SetLimit(rate.Inf)
		return
	}

	const burstsPerSecond = 20 // timers are too coarse for more
	c.limiter.SetBurst(max(limitStep, int(min(bytes/burstsPerSecond, math.MaxInt32))))
	c.limiter.SetLimit(rate.Limit(bytes))
}

// Close closes the idle connections.
func (c *Client) Close() {
	c.transport.prompt.CloseIdleConnections()
	c.transport.patient.CloseIdleConnections()
}

// String returns the URL of the prefix.
func (c *Client) String() string { return c.config.URL }

// List returns the sizes of the objects in dir, which is empty or ends with a slash, by the rest
// of their names. Unless recursive is set, it lists each subdirectory as its name and a slash.
func (c *Client) List(ctx context.Context, dir string, recursive bool) (map[string]int64, error) {
	sizes := make(map[string]int64)
	options := minio.ListObjectsOptions{Prefix: c.prefix + dir, Recursive: recursive, FetchOwner: new(false)}
	var cold bool
	for complete := false; !complete; {
		start := options.StartAfter
		err := c.retry(ctx, func() error {
			for object := range c.core.ListObjectsIter(ctx, c.name, options) {
				switch {
				case object.Err != nil && options.StartAfter != start:
					return nil // the rest of the listing gets its own retries
				case isNoSuchKey(object.Err):
					return errVirtualHost
				case object.Err != nil:
					return object.Err
				case recursive: // otherwise subdirectories follow the objects, out of order
					options.StartAfter = object.Key
				}
				sizes[strings.TrimPrefix(object.Key, options.Prefix)] = object.Size
				cold = cold || isCold(object.StorageClass)
			}
			complete = true
			return nil
		})
		if err != nil {
			return nil, err
		}
	}

	c.risks.noteCold(dir, cold)
	return sizes, nil
}

// Size returns the size of an object, or [ErrNotFound].
func (c *Client) Size(ctx context.Context, name string) (int64, error) {
	var info minio.ObjectInfo
	err := c.retry(ctx, func() (err error) {
		info, err = c.core.StatObject(ctx, c.name, c.prefix+name, minio.StatObjectOptions{})
		return err
	})
	if errors.Is(err, ErrDenied) || errors.Is(err, errRefused) { // a response to HEAD has no body to name the cause
		if _, err := c.Read(ctx, ownerName, maxOwnerSize); err != nil && !errors.Is(err, ErrNotFound) {
			return 0, err
		}
	}
	return info.Size, err
}

// Read returns the content of an object of up to limit bytes, or [ErrNotFound].
func (c *Client) Read(ctx context.Context, name string, limit int64) ([]byte, error) {
	body, err := c.Get(ctx, name, 0, -1)
	if err != nil {
		return nil, err
	}
	defer body.Close()

	data, err := io.ReadAll(io.LimitReader(body, limit+1))
	if int64(len(data)) > limit {
		return nil, fmt.Errorf("%s/%s is larger than %d bytes", c, name, limit)
	}
	return data, err
}

// Get returns length bytes of an object from offset, or all that follow if length is negative.
// The reader resumes after a broken connection.
func (c *Client) Get(ctx context.Context, name string, offset, length int64) (io.ReadCloser, error) {
	if length == 0 { // HTTP has no empty range
		_, err := c.Size(ctx, name)
		return http.NoBody, err
	}

	d := &download{ctx: ctx, client: c, name: name, offset: offset, end: offset + length}
	err := c.retry(ctx, d.open)
	if err == nil || errors.Is(err, errArchived) { // no listing shows the archive tiers of Intelligent-Tiering
		c.risks.noteCold(name, err != nil)
	}
	if err != nil {
		return nil, err
	}
	return d, nil
}

// download is the body of an object.
type download struct {
	ctx         context.Context
	client      *Client
	name        string
	offset, end int64         // an end before the offset is that of the object
	body        io.ReadCloser // nil after a failure
}

func (d *download) open() (err error) {
	var options minio.GetObjectOptions
	switch {
	case d.end >= d.offset:
		options.Set("Range", fmt.Sprintf("bytes=%d-%d", d.offset, d.end-1))
	case d.offset > 0:
		options.Set("Range", fmt.Sprintf("bytes=%d-", d.offset))
	}

	stop := d.client.watchSilence(d.ctx)
	defer stop()
	d.body, _, _, err = d.client.core.GetObject(d.ctx, d.client.name, d.client.prefix+d.name, options)
	return err
}

func (d *download) Read(p []byte) (n int, err error) {
	var ended bool
	err = d.client.retry(d.ctx, func() (err error) {
		if d.body == nil {
			if err := d.open(); err != nil {
				return err
			}
		}

		stop := d.client.watchSilence(d.ctx)
		n, err = d.body.Read(p)
		stop()
		d.offset += int64(n)
		ended = errors.Is(err, io.EOF)
		if ended || n > 0 { // the next read repeats an error
			return nil
		}
		if err != nil {
			_ = d.Close() // the read's error matters more
		}
		return err
	})
	if ended {
		return n, io.EOF
	}
	return n, err
}

func (d *download) Close() error {
	if d.body == nil {
		return nil
	}

	body := d.body
	d.body = nil
	return body.Close()
}

// Delete deletes objects, and ignores those that do not exist. It continues after a refusal. A
// versioned bucket only hides them.
func (c *Client) Delete(ctx context.Context, names ...string) (refusal error) {
	for batch := range slices.Chunk(names, maxDeletion) {
		if err := c.CheckOwner(ctx); err != nil {
			return err
		}

		err := c.delete(ctx, batch...)
		if err != nil && !Retained(err) {
			return err
		}
		refusal = cmp.Or(refusal, err)
	}
	return refusal
}

// Retained reports whether a deletion was refused by a lock or by the key's rights.
func Retained(err error) bool { return errors.Is(err, ErrLocked) || errors.Is(err, ErrDenied) }

func (c *Client) delete(ctx context.Context, names ...string) error {
	objects := make([]minio.ObjectInfo, len(names))
	for i, name := range names {
		objects[i].Key = c.prefix + name
	}

	return c.retry(ctx, func() error {
		results, err := c.core.RemoveObjectsWithIter(ctx, c.name, slices.Values(objects), minio.RemoveObjectsOptions{})
		if err != nil {
			return err
		}
		for r := range results {
			if r.Err != nil && !isNoSuchKey(r.Err) {
				return r.Err
			}
		}
		return nil
	})
}

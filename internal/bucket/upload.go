package bucket

import (
	"bytes"
	"context"
	"crypto/md5" //nolint:gosec // the only checksum that every S3 server verifies
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"io"
	"strings"

	"github.com/minio/minio-go/v7"
	"golang.org/x/time/rate"
)

// A larger upload has parts of equal size, which R2 requires. S3 allows 10,000 parts of 5 MiB
// to 5 GiB.
const (
	partSize = 16 << 20
	maxParts = 10_000
)

// Put stores an object. The server verifies its checksum.
func (c *Client) Put(ctx context.Context, name string, data []byte) error {
	if err := c.CheckOwner(ctx); err != nil {
		return err
	}
	return c.put(ctx, name, data)
}

// put sends no trailing checksum and no chunk signatures, which some servers refuse or store.
func (c *Client) put(ctx context.Context, name string, data []byte) error {
	sum := md5.Sum(data) //nolint:gosec // see the import
	options := minio.PutObjectOptions{DisableContentSha256: true}
	return c.retry(ctx, func() error {
		body := c.limit(ctx, bytes.NewReader(data))
		_, err := c.core.PutObject(ctx, c.name, c.prefix+name, body, int64(len(data)), encodeSum(sum[:]), "", options)
		return err
	})
}

func encodeSum(sum []byte) string { return base64.StdEncoding.EncodeToString(sum) }

func (c *Client) limit(ctx context.Context, body io.Reader) io.Reader {
	if c.limiter.Limit() == rate.Inf {
		return body
	}
	return limitedReader{ctx: ctx, in: body, limiter: c.limiter}
}

// Stream stores an object of a known size and hash without buffering it, and so without retries.
func (c *Client) Stream(ctx context.Context, name string, body io.Reader, size int64, sum [sha256.Size]byte) error {
	if err := c.CheckOwner(ctx); err != nil {
		return err
	}

	// A bucket with Object Lock requires this header or Content-MD5, but some servers refuse it.
	header := minio.ChecksumSHA256.Key()
	options := minio.PutObjectOptions{DisableContentSha256: true}
	if !c.noChecksum.Load() {
		options.UserMetadata = map[string]string{header: encodeSum(sum[:])}
	}

	return c.once(ctx, func() error {
		_, err := c.core.PutObject(ctx, c.name, c.prefix+name, c.limit(ctx, body), size, "", hex.EncodeToString(sum[:]), options)
		r := minio.ToErrorResponse(err)
		// Servers have no code for a header that they do not know.
		if (r.Code == minio.InvalidArgument || r.Code == minio.NotImplemented) && strings.Contains(r.Message, header) {
			c.noChecksum.Store(true)
		}
		return err
	})
}

// Upload stores an object of any size, in parts that the server verifies. It appears at once
// when it is complete. After a failure, the parts stay until [Client.AbortUploads].
func (c *Client) Upload(ctx context.Context, name string, file *io.SectionReader, progress func(sent int)) error {
	size := file.Size()
	buffer := make([]byte, min(size, max(partSize, (size+maxParts-1)/maxParts)))
	if size <= partSize {
		if _, err := io.ReadFull(file, buffer); err != nil {
			return err
		}
		return c.Put(ctx, name, buffer)
	}

	var id string
	err := c.retry(ctx, func() (err error) {
		id, err = c.core.NewMultipartUpload(ctx, c.name, c.prefix+name, minio.PutObjectOptions{})
		return err
	})
	if err != nil {
		return err
	}

	var parts []minio.CompletePart
	for left := size; left > 0; left -= int64(len(buffer)) {
		data := buffer[:min(left, int64(len(buffer)))]
		if _, err := io.ReadFull(file, data); err != nil {
			return err
		}

		part, err := c.putPart(ctx, name, id, len(parts)+1, data)
		if err != nil {
			return err
		}
		parts = append(parts, part)
		progress(len(data))
	}
	return c.complete(ctx, name, id, parts, size)
}

func (c *Client) putPart(ctx context.Context, name, id string, number int, data []byte) (minio.CompletePart, error) {
	part := minio.CompletePart{PartNumber: number}
	if err := c.CheckOwner(ctx); err != nil {
		return part, err
	}

	sum := md5.Sum(data) //nolint:gosec // see the import
	options := minio.PutObjectPartOptions{Md5Base64: encodeSum(sum[:]), DisableContentSha256: true}
	err := c.retry(ctx, func() error {
		body := c.limit(ctx, bytes.NewReader(data))
		stored, err := c.core.PutObjectPart(ctx, c.name, c.prefix+name, id, number, body, int64(len(data)), options)
		part.ETag = stored.ETag
		return err
	})
	return part, err
}

// complete joins the parts of an upload.
func (c *Client) complete(ctx context.Context, name, id string, parts []minio.CompletePart, size int64) error {
	err := c.retry(ctx, func() error {
		_, err := c.core.CompleteMultipartUpload(ctx, c.name, c.prefix+name, id, parts, minio.PutObjectOptions{})
		return err
	})
	if err == nil {
		return nil
	}

	// If only the response was lost, the retry has found no upload.
	if stored, sizeErr := c.Size(ctx, name); sizeErr == nil && stored == size {
		return nil
	}
	return err
}

// AbortUploads discards the unfinished uploads whose names match. Providers charge for their
// parts, and no listing of objects shows them.
func (c *Client) AbortUploads(ctx context.Context, match func(name string) bool) error {
	if err := c.CheckOwner(ctx); err != nil {
		return err
	}

	return c.once(ctx, func() error {
		const pageSize = 1000 // the next call gets the rest
		page, err := c.core.ListMultipartUploads(ctx, c.name, c.prefix, "", "", "", pageSize)
		if err != nil {
			return err
		}

		for _, u := range page.Uploads {
			if name, ok := strings.CutPrefix(u.Key, c.prefix); !ok || !match(name) {
				continue
			}
			if err := c.core.AbortMultipartUpload(ctx, c.name, u.Key, u.UploadID); err != nil {
				return err
			}
		}
		return nil
	})
}

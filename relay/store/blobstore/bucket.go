package blobstore

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"hearth/internal/bucket"
	"hearth/relay/protocol"
)

// Bucket is a [Store] in object storage, with the layout of a [Directory].
type Bucket struct {
	client *bucket.Client
	root   string   // empty, or ends with a slash
	live   *monitor // nil unless the bucket holds a relay's live blobs
}

// NewBucket returns the store in a directory of the client's prefix, or at the prefix itself
// if root is empty. It does no I/O.
func NewBucket(client *bucket.Client, root string) *Bucket {
	return &Bucket{client: client, root: strings.TrimPrefix(root+"/", "/")}
}

func (b *Bucket) key(dir string, id protocol.BlobID) string {
	return fmt.Sprintf("%s%s/%x/%s", b.root, dir, id[:1], id)
}

// Check implements [Store]. It reports the last probe, so it rarely waits for the network.
func (b *Bucket) Check(ctx context.Context) error {
	if b.live == nil {
		return ctx.Err()
	}
	return b.live.current(ctx).err
}

// Create implements [Store]. It writes the marker of a [Directory], so that a copy of the
// bucket is one.
func (b *Bucket) Create(ctx context.Context) error {
	if b.live != nil {
		return b.Check(ctx) // the probe creates it
	}

	_, err := b.client.Size(ctx, b.root+MarkerFile)
	if errors.Is(err, bucket.ErrNotFound) {
		return b.client.Put(ctx, b.root+MarkerFile, nil)
	}
	return err
}

// Open implements [Store].
func (b *Bucket) Open(ctx context.Context, dir string, id protocol.BlobID, offset, length int64) (io.ReadCloser, error) {
	var content io.ReadCloser
	err := b.do(ctx, func() (err error) {
		content, err = b.client.Get(ctx, b.key(dir, id), offset, length)
		return err
	})
	if err != nil || b.live == nil {
		return content, err
	}
	return liveBody{ReadCloser: content, ctx: ctx, live: b.live}, nil
}

// Size implements [Store].
func (b *Bucket) Size(ctx context.Context, dir string, id protocol.BlobID) (size int64, err error) {
	err = b.do(ctx, func() (err error) {
		size, err = b.client.Size(ctx, b.key(dir, id))
		return err
	})
	return size, err
}

// list lists a directory of the store.
func (b *Bucket) list(ctx context.Context, dir string, recursive bool) (objects map[string]int64, err error) {
	err = b.do(ctx, func() (err error) {
		objects, err = b.client.List(ctx, b.root+dir, recursive)
		return err
	})
	return objects, err
}

// Dirs implements [Store].
func (b *Bucket) Dirs(ctx context.Context) (dirs []string, err error) {
	objects, err := b.list(ctx, "", false)
	for name := range objects {
		if dir, ok := strings.CutSuffix(name, "/"); ok && isHex(dir, dirLength) {
			dirs = append(dirs, dir)
		}
	}
	slices.Sort(dirs)
	return dirs, err
}

// Sizes implements [Store].
func (b *Bucket) Sizes(ctx context.Context, dir string) (map[protocol.BlobID]int64, error) {
	objects, err := b.list(ctx, dir+"/", true)
	if err != nil {
		return nil, err
	}

	sizes := make(map[protocol.BlobID]int64, len(objects))
	for key, size := range objects {
		var id protocol.BlobID
		prefix, name, _ := strings.Cut(key, "/")
		if isHex(name, 2*len(id)) && prefix == name[:2] && id.UnmarshalText([]byte(name)) == nil {
			sizes[id] = size
		}
	}
	return sizes, nil
}

// List implements [Store].
func (b *Bucket) List(ctx context.Context, dir string) ([]protocol.BlobID, error) {
	sizes, err := b.Sizes(ctx, dir)
	return slices.SortedFunc(maps.Keys(sizes), CompareIDs), err
}

// Delete implements [Store].
func (b *Bucket) Delete(ctx context.Context, dir string, ids ...protocol.BlobID) error {
	keys := make([]string, len(ids))
	for i, id := range ids {
		keys[i] = b.key(dir, id)
	}

	var refusal error
	err := b.do(ctx, func() error {
		refusal = b.client.Delete(ctx, keys...)
		return refusal
	})
	if bucket.Retained(refusal) {
		return refusal // the store is still available
	}
	return err
}

// DeleteDir implements [Store].
func (b *Bucket) DeleteDir(ctx context.Context, dir string) error {
	ids, err := b.List(ctx, dir)
	if err != nil {
		return err
	}
	return b.Delete(ctx, dir, ids...)
}

// Close closes the idle connections of a store in a bucket.
func Close(s Store) {
	if b, ok := s.(*Bucket); ok && b.client != nil {
		b.client.Close()
	}
}

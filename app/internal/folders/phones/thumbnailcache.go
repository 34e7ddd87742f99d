package phones

import (
	"context"
	"errors"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"

	"golang.org/x/sync/semaphore"

	"hearth/app/internal/folders/foldersync"
	"hearth/internal/base/durable"
	"hearth/internal/data/diskspace"
)

const (
	// maxThumbnailBytes holds about 30,000 thumbnails. The cache also leaves this much of its disk free.
	maxThumbnailBytes = 1 << 30

	// blockSize is added to the size of each cached file, so that small files count.
	blockSize = 4 << 10

	// noThumbnail is cached for an image that has none. Release 0.4 cached an empty file, also for
	// images that get a thumbnail now.
	noThumbnail = "none"
)

// errNoThumbnail makes the page load the original.
var errNoThumbnail = &refusal{http.StatusUnsupportedMediaType, "This image is too large for a thumbnail, or cannot be decoded."}

// thumbnailCache makes thumbnails one at a time, and keeps them in a directory.
type thumbnailCache struct {
	dir   string
	limit int64 // in bytes

	turn *semaphore.Weighted // guards decoding and room
	room int64               // bytes that fit before the next trim
}

func newThumbnailCache(dir string) *thumbnailCache {
	return &thumbnailCache{dir: dir, limit: maxThumbnailBytes, turn: semaphore.NewWeighted(1)}
}

// thumbnailPrefix starts the names of the folder's thumbnails.
func (f folder) thumbnailPrefix() string { return digest(f.Name)[:8] + "-" }

// thumbnailName returns the name, without the prefix, of the thumbnail for one version of a photo.
func thumbnailName(osPath string, info foldersync.Info) string {
	return digest(osPath + "\x00" + info.ETag)[:32] + ".jpg"
}

// serve sends the thumbnail of the file at urlPath.
func (c *thumbnailCache) serve(w http.ResponseWriter, r *request, urlPath string) error {
	t, err := r.locateFile(urlPath)
	if err != nil {
		return err
	}
	file, info, err := t.files.Open(t.path)
	if err != nil {
		return err
	}
	defer file.Close()

	name := t.folder.thumbnailPrefix() + thumbnailName(file.Name(), info)
	thumbnail, err := c.get(r.Context(), name, file, info.Size)
	if err != nil {
		return err
	}

	if string(thumbnail) == noThumbnail {
		return errNoThumbnail
	}

	const keep = "private, max-age=604800" // a week
	respond(w, http.StatusOK, "image/jpeg", keep, thumbnail)
	return nil
}

// get returns the thumbnail that is cached under name, or else makes it from file.
func (c *thumbnailCache) get(ctx context.Context, name string, file *os.File, size int64) ([]byte, error) {
	path := filepath.Join(c.dir, name)
	if thumbnail, err := durable.ReadFile(path); err == nil && len(thumbnail) > 0 {
		return thumbnail, nil
	}

	if err := c.turn.Acquire(ctx, 1); err != nil {
		return nil, err
	}
	defer c.turn.Release(1)

	thumbnail, err := makeThumbnail(file, size)
	if _, isReadError := errors.AsType[*fs.PathError](err); isReadError {
		return nil, err
	}
	if err != nil {
		thumbnail = []byte(noThumbnail)
	}

	_ = c.store(path, thumbnail) // the next request makes it again
	return thumbnail, nil
}

func (c *thumbnailCache) store(path string, thumbnail []byte) error {
	if err := durable.MakeFolder(c.dir); err != nil {
		return err
	}
	if free, total := diskspace.Of(c.dir); total > 0 && free < maxThumbnailBytes {
		return nil
	}

	cost := int64(len(thumbnail)) + blockSize
	if cost > c.room {
		if err := c.trim(); err != nil {
			return err
		}
	}

	c.room -= cost
	return durable.WriteFile(path, thumbnail)
}

// trim deletes the oldest thumbnails until a tenth of the limit is free, and measures the room.
func (c *thumbnailCache) trim() error {
	entries, err := os.ReadDir(c.dir)
	if err != nil {
		return err
	}

	var files []fs.FileInfo
	c.room = c.limit
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil {
			files = append(files, info)
			c.room -= info.Size() + blockSize
		}
	}

	slices.SortFunc(files, func(a, b fs.FileInfo) int { return a.ModTime().Compare(b.ModTime()) })
	for _, info := range files {
		if c.room >= c.limit/10 {
			break
		}
		if err := os.Remove(filepath.Join(c.dir, info.Name())); err != nil {
			return err
		}
		c.room += info.Size() + blockSize
	}
	return nil
}

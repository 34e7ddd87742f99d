package backup

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"

	"hearth/internal/base/durable"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/archive"
	"hearth/relay/store/blobstore"
)

// packWorkers hide the latency of a bucket. Each holds one copy in memory.
const packWorkers = 4

// PackSource reads the packs of one backup, and notes their damaged copies. It serves any number of
// readers, one after another, and looks for each pack only once.
type PackSource struct {
	ctx        context.Context // of the reading, because an archive.Reader passes none
	copies     blobstore.Store
	withRights func(read func() error) error

	// spool returns the temporary file for the copies from a bucket, so that each is downloaded once. It is nil for a folder.
	spool   func() (*os.File, error)
	spooled int64

	mu      sync.Mutex
	found   map[blobstore.Key]*foundPack // by the first copy
	damaged []protocol.BlobID
	buffer  bytes.Buffer
}

// foundPack is the result of looking for a pack.
type foundPack struct {
	dir    string
	copies [2]protocol.BlobID
	sound  int   // the index of the first sound copy, or -1
	offset int64 // in the spool
}

func firstCopy(dir string, p archive.Pack) blobstore.Key {
	return blobstore.Key{Dir: dir, ID: p.Copies[0]}
}

// PacksBeside returns the source for the backup at path. withRights, if not nil, calls read with the rights to read there.
func PacksBeside(ctx context.Context, path string, withRights func(read func() error) error) *PackSource {
	if withRights == nil {
		withRights = func(read func() error) error { return read() }
	}

	_ = withRights(func() error {
		resolved, _ := durable.Resolve(path) // reading reports a failure
		path = cmp.Or(resolved, path)
		return nil
	})

	copies := blobstore.NewDirectory(filepath.Join(filepath.Dir(path), BlobsFolder))
	return &PackSource{ctx: ctx, copies: copies, withRights: withRights, found: make(map[blobstore.Key]*foundPack)}
}

// Packs returns the source for the downloaded backup. Call it once.
func (d *Download) Packs(ctx context.Context) *PackSource {
	spool := sync.OnceValues(func() (_ *os.File, err error) {
		d.spool, err = createTemp(filepath.Dir(d.File.Name()))
		return d.spool, err
	})

	withRights := func(read func() error) error { return read() }
	return &PackSource{ctx: ctx, copies: d.Blobs, withRights: withRights, spool: spool, found: make(map[blobstore.Key]*foundPack)}
}

// Find implements [archive.PackSource].
func (ps *PackSource) Find(s store.Stream, packs []archive.Pack) (bool, error) {
	dir := blobstore.StreamOf(s).Dir()
	err := ps.withRights(func() error {
		workers, ctx := errgroup.WithContext(ps.ctx)
		workers.SetLimit(packWorkers)
		for _, p := range packs {
			if ps.found[firstCopy(dir, p)] != nil {
				continue
			}

			f := &foundPack{dir: dir, copies: p.Copies, offset: ps.spooled}
			ps.found[firstCopy(dir, p)] = f
			ps.spooled += int64(p.Size)
			workers.Go(func() error { return ps.find(ctx, f, int(p.Size)) })
		}
		return workers.Wait()
	})
	if err != nil {
		clear(ps.found)
		return false, fmt.Errorf("reading a pack of the stream %q: %w", s.Name, err)
	}

	isLost := func(p archive.Pack) bool { return ps.found[firstCopy(dir, p)].sound < 0 }
	return !slices.ContainsFunc(packs, isLost), nil
}

// find looks for the first sound copy of a pack. A pack is lost only if both copies are known to be
// missing or corrupt. An error that may pass, such as a lack of rights, must not cost a stream.
func (ps *PackSource) find(ctx context.Context, f *foundPack, size int) (err error) {
	buffer := bytes.NewBuffer(make([]byte, 0, size))
	for i, id := range f.copies {
		sealed, readErr := blobstore.Read(ctx, ps.copies, f.dir, id, buffer)
		if readErr == nil {
			f.sound = i
			ps.noteDamage(f.copies[:i]...)
			return ps.keep(f, sealed)
		}
		if !isLost(readErr) {
			err = cmp.Or(err, readErr)
		}
	}
	if err != nil {
		return err
	}

	f.sound = -1
	ps.noteDamage(f.copies[:]...)
	return nil
}

// isLost reports whether the error of [blobstore.Read] means that a copy is corrupt or missing,
// perhaps with its whole folder.
func isLost(err error) bool {
	return errors.Is(err, blobstore.ErrLost) || errors.Is(err, fs.ErrNotExist)
}

// keep writes the sound copy of a pack to the spool, if there is one.
func (ps *PackSource) keep(f *foundPack, sealed []byte) error {
	if ps.spool == nil {
		return nil
	}

	file, err := ps.spool()
	if err != nil {
		return err
	}
	_, err = file.WriteAt(sealed, f.offset)
	return err
}

func (ps *PackSource) noteDamage(ids ...protocol.BlobID) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	ps.damaged = append(ps.damaged, ids...)
}

// Read implements [archive.PackSource].
func (ps *PackSource) Read(s store.Stream, p archive.Pack) (i int, sealed []byte, err error) {
	f := ps.found[firstCopy(blobstore.StreamOf(s).Dir(), p)]
	if ps.spool != nil {
		file, _ := ps.spool() // Find has written to it
		sealed = make([]byte, p.Size)
		_, err = file.ReadAt(sealed, f.offset)
		return f.sound, sealed, err
	}

	err = ps.withRights(func() error {
		sealed, err = blobstore.Read(ps.ctx, ps.copies, f.dir, f.copies[f.sound], &ps.buffer)
		return err
	})
	if err != nil {
		err = fmt.Errorf("reading a pack of the stream %q again: %w", s.Name, err)
	}
	return f.sound, sealed, err
}

// VerifySpares reads the second copy of each pack whose first copy was sound.
func (ps *PackSource) VerifySpares(ctx context.Context) error {
	return ps.withRights(func() error {
		workers, ctx := errgroup.WithContext(ctx)
		workers.SetLimit(packWorkers)
		for _, f := range ps.found {
			if f.sound != 0 {
				continue
			}

			workers.Go(func() error {
				sealed, err := readCopy(ctx, ps.copies, f.dir, f.copies[1])
				if sealed == nil && err == nil {
					ps.noteDamage(f.copies[1])
				}
				return err
			})
		}
		return workers.Wait()
	})
}

// Damaged returns the copies that were found missing, corrupt or unreadable.
func (ps *PackSource) Damaged() []protocol.BlobID {
	slices.SortFunc(ps.damaged, blobstore.CompareIDs)
	ps.damaged = slices.Compact(ps.damaged)
	return slices.Clone(ps.damaged)
}

package foldersync

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"slices"

	"hearth/relay/client"
)

const (
	// minReuse is the size in bytes below which fetching a chunk is cheaper than looking for
	// it in other files.
	minReuse = 4 << 10

	// maxCandidates limits the files in which a chunk is looked for.
	maxCandidates = 8

	// holeSize is the number of bytes that are tested for zeros at once. Smaller holes would fragment a file.
	holeSize = 64 << 10
)

var zeros [holeSize]byte

// filler writes the content of staged files. It takes chunks from local files where it can.
type filler struct {
	log     *replica
	tree    *tree
	advance func(bytes int64) // reports progress

	needs  map[hash][]extent // where each missing chunk belongs
	hashes []hash            // the keys of needs, in the order of the files
	buffer []byte

	current *stagedFile // whose temporary file is open
	file    *os.File
	parent  treeParent
}

// extent is the place of a chunk in a staged file.
type extent struct {
	file   *stagedFile
	offset int64
	size   uint32
	isNew  bool // no earlier download has written there, so it reads as zeros
	isLast bool
}

// origin is the place of a chunk in a local file, as of the last sync.
type origin struct {
	disk   string
	offset int64
}

var errWriteFailed = errors.New("a file has failed, so its other chunks are not needed")

func newFiller(log *replica, t *tree, advance func(bytes int64)) *filler {
	return &filler{log: log, tree: t, advance: advance, needs: make(map[hash][]extent), parent: treeParent{root: t.root}}
}

// fill writes the temporary files of staged. It records a failure of one file in its err.
func (f *filler) fill(ctx context.Context, staged []*stagedFile) error {
	defer f.parent.close()
	defer f.close()

	for _, s := range staged {
		if s.source != nil {
			continue
		}
		if err := f.copyLocal(ctx, s); err != nil {
			return err
		}
	}

	err := f.download(ctx)
	for retries := f.log.retries; errors.Is(err, errWriteFailed) || errors.Is(err, client.ErrUnavailable) && retries > 0; retries-- {
		err = f.download(ctx)
	}

	for _, extents := range f.needs {
		for _, e := range extents {
			e.file.err = cmp.Or(e.file.err, errLost)
		}
	}
	return err
}

// download fetches the chunks that a file still needs.
func (f *filler) download(ctx context.Context) error {
	f.hashes = slices.DeleteFunc(f.hashes, func(h hash) bool {
		return !slices.ContainsFunc(f.needs[h], func(e extent) bool { return e.file.err == nil })
	})

	return f.log.fetch(ctx, f.hashes, func(h hash, data []byte) (err error) {
		for _, e := range f.needs[h] {
			f.write(e, data)
			if e.file.err != nil && len(e.file.version.Chunks) > 1 {
				err = errWriteFailed
			}
		}
		delete(f.needs, h)
		return err
	})
}

// copyLocal writes the chunks of s that are on this computer, and notes the others.
func (f *filler) copyLocal(ctx context.Context, s *stagedFile) error {
	if len(s.version.Chunks) == 0 || s.resumed { // there may be nothing to write
		f.open(s)
	}

	var written int64 // by an earlier download, which may be of another version
	if s.resumed && s.err == nil {
		written, s.err = f.file.Seek(0, io.SeekEnd)
	}

	size := s.version.size()
	origins := make(map[chunk]origin)
	searched := map[string]bool{s.target.Path: true}
	addOrigins(origins, s.target.record, s.target.disk)
	for offset, c := range s.version.extents() {
		if ctx.Err() != nil || s.err != nil {
			return ctx.Err()
		}

		if s.resumed && f.read(origin{s.temp, offset}, c) {
			f.advance(int64(c.Size))
			continue
		}

		if _, ok := origins[c]; !ok && c.Size >= minReuse {
			if err := f.search(c, origins, searched); err != nil {
				return err
			}
		}

		e := extent{file: s, offset: offset, size: c.Size, isNew: offset >= written, isLast: offset+int64(c.Size) == size}
		if from, ok := origins[c]; ok && f.read(from, c) {
			f.write(e, f.buffer)
			continue
		}

		if f.needs[c.Hash] == nil {
			f.hashes = append(f.hashes, c.Hash)
		}
		f.needs[c.Hash] = append(f.needs[c.Hash], e)
	}
	return nil
}

// search adds the chunks of the synced files that may hold c to origins.
func (f *filler) search(c chunk, origins map[chunk]origin, searched map[string]bool) error {
	paths, err := f.log.index.pathsUsing(c.Hash, maxCandidates)
	for _, name := range paths {
		if searched[name] {
			continue
		}
		searched[name] = true

		state, err := f.log.index.file(name)
		if err != nil {
			return err
		}
		if at, _ := f.tree.lookup(name); at.isFile() && !isPlaceholder(at.info) {
			addOrigins(origins, state.base, at.disk)
		}
	}
	return err
}

func addOrigins(origins map[chunk]origin, r record, disk string) {
	for offset, c := range r.extents() {
		origins[c] = origin{disk, offset}
	}
}

// read reads c into f.buffer, and reports whether the file still holds it.
func (f *filler) read(from origin, c chunk) bool {
	file, err := f.tree.root.Open(from.disk)
	if err != nil {
		return false
	}
	defer file.Close()
	f.buffer, err = readChunk(f.buffer, file, from.offset, c)
	return err == nil
}

func (f *filler) write(e extent, data []byte) {
	f.open(e.file)
	switch s := e.file; {
	case s.err != nil:
	case len(data) != int(e.size):
		s.err = errInvalidVersion
	default:
		s.err = f.writeChunk(e, data)
		if len(data) >= minChunk2 {
			startWriteback(f.file, e.offset, int64(len(data)))
		}
	}

	if e.file.err != nil && f.current == e.file { // on a full disk, a smaller file may still fit
		f.close()
		f.tree.discard(e.file)
	}
	f.advance(int64(e.size))
}

// writeChunk writes a chunk to the current file. On a file system that is not trusted, it reads a
// chunk with holes back, and fills holes that are not zeros.
func (f *filler) writeChunk(e extent, data []byte) error {
	trusted := f.tree.isTrusted(e.file.temp)
	hasHoles, err := writeSparse(f.file, e, data, e.isLast || !trusted)
	if err != nil || trusted || !hasHoles || f.readsBack(e, data) {
		return err
	}

	_, err = f.file.WriteAt(data, e.offset)
	return err
}

// readsBack reports whether a temporary file has data at e.
func (f *filler) readsBack(e extent, data []byte) bool {
	file, err := f.tree.root.Open(e.file.temp)
	if err != nil {
		return false
	}
	defer file.Close()

	found := make([]byte, len(data))
	_, err = file.ReadAt(found, e.offset)
	return err == nil && bytes.Equal(found, data)
}

// writeSparse writes a chunk, but leaves holes for blocks of zeros, so that a sparse file stays
// sparse. With extend, it always writes the last byte, so that the file reaches the chunk's end.
func writeSparse(file *os.File, e extent, data []byte, extend bool) (hasHoles bool, err error) {
	end := len(data)
	if extend {
		end--
	}

	start := 0 // of the bytes that are neither written nor skipped
	for i := 0; e.isNew && i < end; i += holeSize {
		block := data[i:min(i+holeSize, end)]
		if !bytes.Equal(block, zeros[:len(block)]) {
			continue
		}

		if _, err := file.WriteAt(data[start:i], e.offset+int64(start)); err != nil {
			return false, err
		}
		start = i + len(block)
	}

	_, err = file.WriteAt(data[start:], e.offset+int64(start))
	return start > 0, err
}

// open makes s the current file, unless it has failed.
func (f *filler) open(s *stagedFile) {
	if f.current == s || s.err != nil {
		return
	}
	f.close()
	if f.file, s.err = f.tree.openTemp(s, &f.parent); s.err == nil {
		f.current = s
	}
}

func (f *filler) close() {
	if s := f.current; s != nil {
		err := f.file.Close()
		s.err = cmp.Or(s.err, err)
		f.current = nil
	}
}

package foldersync

import (
	"bufio"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"

	"github.com/dustin/go-humanize"
	"github.com/restic/chunker"
)

// Chunking is part of the format: equal files must have equal chunks on all computers.
const (
	polynomial  = chunker.Pol(0x3DA3358B4DC173)
	minChunk    = 16 << 10
	maxChunk    = 256 << 10
	averageBits = 16 // a boundary follows minChunk after 64 KiB on average
)

// local is the state of a path on disk. Its record has no vector.
type local struct {
	record
	location
	stamp stamp
}

// syncedAs returns the index row that records base as the origin of l.
func (l local) syncedAs(base record) fileState {
	return fileState{base: base, stamp: l.stamp, executable: isExecutable(l.info)}
}

// removed returns the state of the path after its file is gone.
func (l local) removed() local {
	return local{record: record{Path: l.Path}, location: location{disk: l.disk}}
}

func isExecutable(info fs.FileInfo) bool {
	return info != nil && !info.IsDir() && info.Mode()&0o100 != 0
}

// checkFile returns the reason why a file cannot be synced, if any.
func (t *tree) checkFile(info fs.FileInfo) error {
	switch {
	case info.IsDir() && fileSystemID(info) != t.fileSystem:
		return errMount // unmounting it would look like deleting its files
	case info.IsDir():
		return nil
	case info.Mode()&fs.ModeSymlink != 0:
		return errSymlink
	case !info.Mode().IsRegular():
		return errSpecial
	}
	return t.checkSize(info.Size())
}

func (t *tree) checkSize(size int64) error {
	if size > t.maxFileSize {
		return fmt.Errorf("%w of %s", errTooLarge, humanize.IBytes(uint64(t.maxFileSize)))
	}
	return nil
}

// read returns the current state of a path. Only a path that certainly does not exist has
// kindNone; anything unreadable is an error.
func (t *tree) read(name string) (local, error) {
	at, err := t.lookup(name)
	l := local{record: record{Path: name}, location: at}
	if at.info == nil {
		return l, err
	}
	if err := t.checkFile(at.info); err != nil {
		return l, failFile(name, err)
	}
	l.stamp = reliableStamp(at.info)
	if at.info.IsDir() {
		l.Kind = kindDir
		return l, nil
	}
	l.Kind = kindFile
	l.Executable = isExecutable(at.info)
	l.Modified = at.info.ModTime().UnixNano()
	l.Chunks, err = t.split(at)
	return l, failFile(name, err)
}

// split returns the chunks of a file, or errChanged if it no longer matches at.info.
func (t *tree) split(at location) (chunks []chunk, err error) {
	file, err := t.root.Open(at.disk)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	if t.reader == nil {
		t.reader = bufio.NewReaderSize(nil, maxChunk)
	}
	t.reader.Reset(io.LimitReader(file, at.info.Size()))
	splitter := chunker.NewBase(polynomial, chunker.WithBaseBoundaries(minChunk, maxChunk), chunker.WithBaseAverageBits(averageBits))
	for {
		data, err := t.reader.Peek(maxChunk)
		if err != nil && !errors.Is(err, io.EOF) {
			return nil, err
		}
		if len(data) == 0 {
			break
		}
		if n := splitter.NextSplitPoint(data); n > 0 {
			data = data[:n]
		}
		chunks = append(chunks, chunk{Hash: sha256.Sum256(data), Size: uint32(len(data))})
		_, _ = t.reader.Discard(len(data)) // the data is buffered
	}
	info, err := file.Stat()
	if err == nil && stampOf(info) != stampOf(at.info) {
		err = errChanged
	}
	return chunks, err
}

// checkUnchanged fails with errChanged unless l still describes its path.
func (t *tree) checkUnchanged(l local) error {
	if l.Kind == kindFile && l.stamp == stampUnknown {
		chunks, err := t.split(l.location)
		if err != nil {
			return failFile(l.Path, err)
		}
		if !slices.Equal(chunks, l.Chunks) {
			return failFile(l.Path, errChanged)
		}
	}
	info, err := t.root.Lstat(l.disk)
	switch {
	case l.info == nil && errors.Is(err, fs.ErrNotExist):
		return nil
	case err == nil && (l.info == nil || stampOf(info) != stampOf(l.info)):
		err = errChanged
	}
	return failFile(l.Path, err)
}

// readChunk reads c from a file, or returns errChanged if the file holds other data there.
func readChunk(file *os.File, offset int64, c chunk) ([]byte, error) {
	data := make([]byte, c.Size)
	_, err := file.ReadAt(data, offset)
	if errors.Is(err, io.EOF) || err == nil && sha256.Sum256(data) != c.Hash {
		err = errChanged
	}
	return data, err
}

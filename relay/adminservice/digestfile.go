package adminservice

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"iter"
	"os"
	"path/filepath"
	"sync"

	"github.com/fxamacker/cbor/v2"

	"hearth/internal/base/version"
	"hearth/internal/data/appstate"
	"hearth/internal/data/diskspace"
)

// maxRecordBytes limits the memory that a damaged length can claim. No digest comes near it.
const maxRecordBytes = 16 << 20

var errDiskReserve = errors.New("the disk is almost full")

// digestFile keeps digests between starts. It is a cache, so it is never synced.
//
// The file is a sequence of records, each a [recordHeader] and a [digestRecord] in CBOR. Each checksum
// continues the previous checksum, and the first continues that of the program. So a record is valid only in
// its place, and only for the build that wrote it, whose matcher the digest fits.
type digestFile struct {
	path string
	file *os.File // nil while the file does not exist
	size int64    // of the valid records, in bytes
	sum  uint32   // of the last valid record
}

type recordHeader struct{ Length, Sum uint32 }

type digestRecord struct {
	Stream digestKey
	Block  block
}

// programSum returns the checksum of the running program. It includes the version, because an
// upgrade may already have replaced the program's file.
var programSum = sync.OnceValues(func() (uint32, error) {
	path, err := os.Executable()
	if err != nil {
		return 0, err
	}
	program, err := os.Open(path)
	if err != nil {
		return 0, err
	}
	defer program.Close()

	sum := crc32.NewIEEE()
	fmt.Fprint(sum, version.Current)
	_, err = io.Copy(sum, program)
	return sum.Sum32(), err
})

// open opens an existing file. It refuses a symbolic link, whose target an erasure would not delete.
func (f *digestFile) open() error {
	info, err := os.Lstat(f.path)
	if err != nil {
		return err
	}
	if !info.Mode().IsRegular() {
		return fmt.Errorf("%s is not a regular file", f.path)
	}
	return f.openWith(os.O_RDWR)
}

// create replaces the file with an empty file.
func (f *digestFile) create() error {
	if err := f.remove(); err != nil {
		return err
	}
	return f.openWith(os.O_WRONLY | os.O_CREATE | os.O_EXCL)
}

func (f *digestFile) openWith(flag int) (err error) {
	f.sum, err = programSum()
	if err != nil {
		return err
	}

	f.file, err = os.OpenFile(f.path, flag, 0o600)
	return err
}

// records yields the records of a file that was just opened, up to the first invalid record.
func (f *digestFile) records() iter.Seq[digestRecord] {
	return func(yield func(digestRecord) bool) {
		in := bufio.NewReaderSize(f.file, 256<<10)
		var body bytes.Buffer
		for {
			record, ok := f.readRecord(in, &body)
			if !ok || !yield(record) {
				return
			}
		}
	}
}

func (f *digestFile) readRecord(in io.Reader, body *bytes.Buffer) (record digestRecord, ok bool) {
	var header recordHeader
	err := binary.Read(in, binary.LittleEndian, &header)
	if err != nil || header.Length > maxRecordBytes {
		return record, false
	}

	body.Reset()
	_, err = io.CopyN(body, in, int64(header.Length))
	if err != nil || crc32.Update(f.sum, crc32.IEEETable, body.Bytes()) != header.Sum {
		return record, false
	}
	if err := cbor.Unmarshal(body.Bytes(), &record); err != nil {
		return record, false
	}

	f.advance(header)
	return record, true
}

// append adds a record to an open file. It leaves the disk's reserve to the database.
func (f *digestFile) append(record digestRecord) error {
	body, err := cbor.Marshal(record)
	if err != nil {
		return err
	}
	if diskspace.Room(diskspace.Of(filepath.Dir(f.path))) < int64(len(body)) {
		return errDiskReserve
	}

	header := recordHeader{Length: uint32(len(body)), Sum: crc32.Update(f.sum, crc32.IEEETable, body)}
	data, err := binary.Append(nil, binary.LittleEndian, header)
	if err != nil {
		return err
	}
	if _, err := f.file.WriteAt(append(data, body...), f.size); err != nil {
		return err
	}

	f.advance(header)
	return nil
}

// advance moves past a valid record.
func (f *digestFile) advance(header recordHeader) {
	f.size += int64(binary.Size(header)) + int64(header.Length)
	f.sum = header.Sum
}

// rewrite replaces the file with the blocks of a set. It uses no temporary file, which would
// need room, and could outlast an erasure.
func (f *digestFile) rewrite(set *digestSet) error {
	if err := f.create(); err != nil {
		return err
	}

	for key, b := range set.all() {
		if err := f.append(digestRecord{key, b}); err != nil {
			return err
		}
	}
	return nil
}

// save adds a block that the set has just received. It rewrites a file that has outgrown maxSize bytes,
// which removes the dropped digests.
func (f *digestFile) save(set *digestSet, record digestRecord, maxSize int64) error {
	if f.file == nil || f.size > maxSize {
		return f.rewrite(set)
	}
	return f.append(record)
}

// cutInvalid removes everything after the valid records. It does not write an intact file.
func (f *digestFile) cutInvalid() error {
	info, err := f.file.Stat()
	if err != nil || info.Size() == f.size {
		return err
	}
	return f.file.Truncate(f.size)
}

func (f *digestFile) remove() error {
	f.close()
	return appstate.Remove(f.path)
}

func (f *digestFile) close() {
	if f.file != nil {
		_ = f.file.Close() // the checksums reveal a lost write
	}
	*f = digestFile{path: f.path}
}

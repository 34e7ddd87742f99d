package sqlite

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
	"io/fs"
	"os"
)

// Offsets and sizes in a WAL (SQLite file format, section 4.1). A WAL is a header
// followed by frames of one page each. Integers are big-endian.
const (
	walHeaderSize     = 32
	walMagic          = 0x377f0682 // the low bit selects the byte order of checksum input
	walPageSize       = 8
	walSalt           = 16 // two words, repeated in each frame
	walChecksum       = 24 // two words, covering the preceding bytes
	frameHeaderSize   = 24
	frameCommit       = 4 // nonzero in the last frame of a commit
	frameSalt         = 8
	frameChecksum     = 16
	summedFrameHeader = 8 // header bytes that the checksum covers
	frameSize         = frameHeaderSize + pageSize
	maxPageSize       = 64 << 10
)

// sectorSize is the smallest unit that a disk writes atomically.
const sectorSize = 512

// verifyWAL distinguishes a corrupt WAL from a torn one. SQLite recovers up to the first
// invalid frame. After a crash, that frame belongs to the last commit, because a commit
// starts only once the previous one is synced. If later commits exist, SQLite would
// silently drop acknowledged writes.
func verifyWAL(path string) error {
	f, err := os.Open(path + walSuffix)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return &AccessError{Path: path, Err: err}
	}
	defer f.Close()

	in := bufio.NewReaderSize(f, 1<<20)
	var header [walHeaderSize]byte
	if _, err := io.ReadFull(in, header[:]); err != nil {
		return nil // the header is synced before the first commit
	}
	if header == [walHeaderSize]byte{} {
		if _, err := in.Discard(frameSize); errors.Is(err, io.EOF) {
			return nil // a power cut came before that sync
		}
	}

	l := walScanner{order: binary.LittleEndian, salt: [8]byte(header[walSalt:]), nextFrameOffset: walHeaderSize}
	magic := binary.BigEndian.Uint32(header[:])
	if magic&1 == 1 {
		l.order = binary.BigEndian
	}

	size := binary.BigEndian.Uint32(header[walPageSize:])
	l.sums = l.sum(checksums{}, header[:walChecksum])
	if magic&^1 != walMagic || size > maxPageSize || l.sums != checksumsAt(header[walChecksum:]) {
		return &CorruptFileError{Path: path, Err: errors.New("invalid WAL header")}
	}

	for frame := make([]byte, frameHeaderSize+size); ; {
		if _, err := io.ReadFull(in, frame); err != nil {
			if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
				return nil
			}
			return &AccessError{Path: path, Err: err}
		}
		if !l.next(frame) {
			return &CorruptFileError{Path: path, Err: errors.New("the WAL is corrupt before committed frames")}
		}
	}
}

// checksums is the running checksum of a WAL.
type checksums [2]uint32

func checksumsAt(b []byte) checksums {
	return checksums{binary.BigEndian.Uint32(b), binary.BigEndian.Uint32(b[4:])}
}

// walScanner checks WAL frames in order.
type walScanner struct {
	order           binary.ByteOrder
	salt            [8]byte
	sums            checksums // stored in the previous frame
	computed        checksums // computed for the previous frame
	nextFrameOffset int64

	broken    bool // an invalid frame was seen
	committed bool // broken, and the previous frame ended a commit
}

// sum extends a checksum over data.
func (l *walScanner) sum(s checksums, data []byte) checksums {
	for ; len(data) >= 8; data = data[8:] {
		s[0] += l.order.Uint32(data) + s[1]
		s[1] += l.order.Uint32(data[4:]) + s[0]
	}
	return s
}

// next consumes a frame. It returns false if the frame proves that recovery would lose a
// synced commit: it is valid and follows a commit that ends at or after the first invalid
// frame. Leftover frames do not qualify: those of an earlier WAL cycle have another salt,
// and nothing follows a failed commit.
func (l *walScanner) next(frame []byte) bool {
	stored := checksumsAt(frame[frameChecksum:])
	sums := l.sumFrame(l.sums, frame)
	valid := sums == stored && [8]byte(frame[frameSalt:]) == l.salt
	if valid && l.committed {
		return false
	}
	l.broken = l.broken || !valid
	l.committed = l.broken && l.endsCommit(frame)
	l.sums = stored
	l.computed = sums
	l.nextFrameOffset += int64(len(frame))
	return true
}

// endsCommit reports whether a frame has a commit mark that was written with its checksum.
// If a sector boundary separates the two, a power cut can leave the mark of an overwritten
// frame, so the checksum must confirm it. The salt cannot: frames of a failed commit are
// overwritten within one WAL cycle.
func (l *walScanner) endsCommit(frame []byte) bool {
	if binary.BigEndian.Uint32(frame[frameCommit:]) == 0 {
		return false
	}
	if (l.nextFrameOffset+frameCommit)/sectorSize == (l.nextFrameOffset+frameChecksum)/sectorSize {
		return true
	}
	stored := checksumsAt(frame[frameChecksum:])
	// The corrupt bytes may be the previous frame's stored checksum.
	return l.sumFrame(l.sums, frame) == stored || l.sumFrame(l.computed, frame) == stored
}

// sumFrame extends a checksum over a frame.
func (l *walScanner) sumFrame(s checksums, frame []byte) checksums {
	return l.sum(l.sum(s, frame[:summedFrameHeader]), frame[frameHeaderSize:])
}

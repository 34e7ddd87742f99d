package foldersync

import (
	"encoding/binary"
	"hash/fnv"
	"io/fs"
	"slices"
	"time"
)

// stamp summarizes a file's metadata, so that a scan need not read unchanged files. It covers the
// size, the mode, the modification time and, on Linux and macOS, the change time.
type stamp int64

const (
	stampUnknown   stamp = iota // the content must be compared
	stampFormerDir              // a directory that the next scan must merge, such as one that release 0.12 has found not private
	stampHidden                 // the path was excluded or a stub, so a scan must not treat it as deleted
	stampPrivateDir
	stampPublicDir
	stampClosedDir
)

// dirStamps has the stamp of a directory by the privacy of its mode.
var dirStamps = [...]stamp{privacyUnknown: stampFormerDir, private: stampPrivateDir, public: stampPublicDir, closed: stampClosedDir}

func (s stamp) isDir() bool { return slices.Contains(dirStamps[:], s) }

// timestampTick exceeds the coarsest timestamp resolution, the two seconds of FAT.
const timestampTick = 3 * time.Second

func stampOf(info fs.FileInfo) stamp {
	if info.IsDir() {
		return dirStamps[modePrivacy(info)]
	}
	return metadataStamp(info)
}

// metadataStamp is like stampOf, but also covers the times of a directory.
func metadataStamp(info fs.FileInfo) stamp {
	data := make([]byte, 0, 32)
	for _, n := range []int64{info.Size(), info.ModTime().UnixNano(), int64(info.Mode()), changeTime(info)} {
		data = binary.LittleEndian.AppendUint64(data, uint64(n))
	}
	h := fnv.New64a()
	h.Write(data)
	return stamp(h.Sum64())
}

// reliableStamp is like stampOf, but returns stampUnknown while another write could leave
// the metadata unchanged. Call it before reading the content.
func reliableStamp(info fs.FileInfo) stamp {
	if !info.IsDir() && isRecent(info) {
		return stampUnknown
	}
	return stampOf(info)
}

// isRecent reports whether another change could leave the modification time as it is.
func isRecent(info fs.FileInfo) bool { return time.Since(info.ModTime()).Abs() < timestampTick }

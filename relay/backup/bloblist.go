package backup

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"

	"hearth/relay/protocol"
)

// An incremental backup has a blob list beside it, which pruning can read without the
// backup's key. Each line is a path in BlobsFolder. The last line is a checksum, because a
// damaged list would get blobs deleted.

const (
	// BlobsFolder is the folder beside incremental backups that holds their blobs.
	BlobsFolder = "backup-blobs"

	// listSuffix is appended to a backup's name to name its blob list.
	listSuffix = ".blobs"
)

func listLine(dir string, id protocol.BlobID) string {
	return fmt.Sprintf("%s/%x/%s\n", dir, id[:1], id)
}

func listChecksum(lines []byte) []byte {
	return fmt.Appendf(nil, "# sha256 %x\n", sha256.Sum256(lines))
}

// readList calls visit with each line of a blob list, once it has checked the list.
func readList(data []byte, visit func(line []byte)) error {
	end := max(0, bytes.LastIndexByte(data, '#'))
	if !bytes.Equal(data[end:], listChecksum(data[:end])) {
		return errors.New("it is corrupt")
	}

	for line := range bytes.Lines(data[:end]) {
		visit(line)
	}
	return nil
}

package adminservice

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"os"
	"path/filepath"
	"testing"

	"hearth/relay/browse"
)

// FuzzDigestRecords reads the input as a file, and as the body of a record with the right checksum.
func FuzzDigestRecords(f *testing.F) {
	SetProgramSum(f, 0)
	seed := &digestFile{path: filepath.Join(f.TempDir(), "digests")}
	if err := seed.create(); err != nil {
		f.Fatal(err)
	}
	defer seed.close()

	for _, digest := range []*browse.Digest{nil, new(browse.Digest)} {
		if err := seed.append(digestRecord{Block: block{Digest: digest}}); err != nil {
			f.Fatal(err)
		}
		data, err := os.ReadFile(seed.path)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(data)
		f.Add(data[binary.Size(recordHeader{}):])
	}

	f.Fuzz(func(t *testing.T, data []byte) {
		header := binary.LittleEndian.AppendUint32(nil, uint32(len(data)))
		header = binary.LittleEndian.AppendUint32(header, crc32.ChecksumIEEE(data))

		for _, content := range [][]byte{data, append(header, data...)} {
			var file digestFile
			in := bytes.NewReader(content)
			for more := true; more; {
				_, more = file.readRecord(in, new(bytes.Buffer))
			}
			if file.size > int64(len(content)) {
				t.Errorf("%d of %d bytes are valid", file.size, len(content))
			}
		}
	})
}

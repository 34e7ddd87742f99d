package browse

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"fmt"
	"io"
	"os"
)

// spillFile holds blocks of rows in a temporary file. Rows may be decrypted entries, so the file is
// encrypted with a key that only this process knows.
type spillFile struct {
	file   *os.File
	aead   cipher.AEAD
	sizes  []int // of the encrypted blocks
	size   int
	buffer []byte
}

func newSpillFile() (*spillFile, error) {
	key := make([]byte, 32)
	rand.Read(key)
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, err
	}
	aead, err := cipher.NewGCMWithRandomNonce(block)
	if err != nil {
		return nil, err
	}

	file, err := os.CreateTemp("", "hearth-rows-")
	if err != nil {
		return nil, err
	}
	_ = os.Remove(file.Name()) // so that a kill leaves nothing; Windows refuses, and close tries again
	return &spillFile{file: file, aead: aead}, nil
}

// add appends a block. After an error, only the earlier blocks can be read.
func (s *spillFile) add(block []byte) error {
	s.buffer = s.aead.Seal(s.buffer[:0], nil, block, nil)
	if _, err := s.file.Write(s.buffer); err != nil {
		return err
	}

	s.sizes = append(s.sizes, len(s.buffer))
	s.size += len(s.buffer)
	return nil
}

// each visits the blocks in order, until visit fails. A block is valid only during its visit.
func (s *spillFile) each(visit func(block []byte) error) error {
	from := io.NewSectionReader(s.file, 0, int64(s.size))
	for _, size := range s.sizes {
		sealed := s.buffer[:size] // the buffer has held each block
		if _, err := io.ReadFull(from, sealed); err != nil {
			return fmt.Errorf("read the temporary file: %w", err)
		}
		block, err := s.aead.Open(sealed[:0], nil, sealed, nil)
		if err != nil {
			return fmt.Errorf("read the temporary file: %w", err)
		}

		if err := visit(block); err != nil {
			return err
		}
	}
	return nil
}

func (s *spillFile) close() {
	_ = s.file.Close()
	_ = os.Remove(s.file.Name())
}

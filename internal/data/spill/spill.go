// Package spill holds blocks that do not fit the memory in an encrypted temporary file.
package spill

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"

	"hearth/internal/base/durable"
)

// File is a sequence of blocks. They may be decrypted entries, so the file is encrypted with a key
// that only this process knows. It is not safe for concurrent use.
type File struct {
	file        *os.File
	aead        cipher.AEAD
	sizes       []int // of the encrypted blocks
	size, limit int
	buffer      []byte
}

// New creates a file of up to limit bytes in the temporary folder. The caller must close it.
func New(limit int) (*File, error) {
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

	file, err := durable.CreateScratch("", "hearth-spill-")
	if err != nil {
		return nil, err
	}
	return &File{file: file, aead: aead, limit: limit}, nil
}

// Add appends a block. After an error, only the earlier blocks can be read.
func (f *File) Add(block []byte) error {
	f.buffer = f.aead.Seal(f.buffer[:0], nil, block, nil) //nolint:gosec // the cipher draws its own nonce
	if f.size+len(f.buffer) > f.limit {
		return errors.New("the temporary file has reached its limit")
	}
	if _, err := f.file.Write(f.buffer); err != nil {
		return err
	}

	f.sizes = append(f.sizes, len(f.buffer))
	f.size += len(f.buffer)
	return nil
}

// Each visits the blocks in order, until visit fails. A block is valid only during its visit.
func (f *File) Each(visit func(block []byte) error) error {
	from := io.NewSectionReader(f.file, 0, int64(f.size))
	for _, size := range f.sizes {
		sealed := f.buffer[:size] // the buffer has held each block
		if _, err := io.ReadFull(from, sealed); err != nil {
			return fmt.Errorf("read the temporary file: %w", err)
		}
		block, err := f.aead.Open(sealed[:0], nil, sealed, nil)
		if err != nil {
			return fmt.Errorf("read the temporary file: %w", err)
		}

		if err := visit(block); err != nil {
			return err
		}
	}
	return nil
}

// Close removes the file.
func (f *File) Close() {
	_ = f.file.Close()
	_ = os.Remove(f.file.Name())
}

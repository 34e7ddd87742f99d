package client

import "fmt"

// SealPiece compresses and encrypts up to [MaxItem] bytes with the stream's key, and appends
// the result to dst. A blob made of such pieces can be read by range. The label, such as a
// hash of data, is not stored, and [Stream.OpenPiece] needs the same one.
func (s *Stream) SealPiece(dst, data, label []byte) []byte {
	k, _ := s.snapshot()
	return k.key.SealPiece(dst, data, label, !s.options.DisableCompression)
}

// OpenPiece authenticates a piece and returns its data. It overwrites piece, and the result
// may share its memory. It fails with [ErrCorrupt].
func (s *Stream) OpenPiece(piece, label []byte) ([]byte, error) {
	k, _ := s.snapshot()
	data, err := k.key.OpenPiece(piece, label)
	if err != nil {
		return nil, fmt.Errorf("%w: piece of a blob: %w", ErrCorrupt, err)
	}
	return data, nil
}

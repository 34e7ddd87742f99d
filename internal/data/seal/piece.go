package seal

import (
	"crypto/rand"
	"errors"
	"slices"
)

// A piece is: codec, nonce, ciphertext, tag. The tag also covers pieceLabel, the codec and the
// caller's label.
const (
	pieceHeader = 1 + nonceSize
	pieceLabel  = "hearth/piece/v1"

	// sampleSize is the bytes of a large piece that decide whether it is compressed. Photos
	// and videos are not worth the time.
	sampleSize = 8 << 10
)

// SealPiece appends the piece for data to dst.
func (k *Key) SealPiece(dst, data, label []byte, compress bool) []byte {
	codec := byte(codecRaw)
	if compress && worthCompressing(data) {
		if frame := encoder.EncodeAll(data, nil); len(frame) < len(data) {
			codec = codecZstd
			data = frame
		}
	}

	var nonce [nonceSize]byte
	rand.Read(nonce[:])
	dst = append(dst, codec)
	dst = append(dst, nonce[:]...)
	return k.aead.Seal(dst, nonce[:], data, pieceContext(codec, label))
}

// OpenPiece decrypts a piece in place.
func (k *Key) OpenPiece(piece, label []byte) ([]byte, error) {
	if len(piece) < pieceHeader+TagSize || piece[0] > codecZstd {
		return nil, errFormat
	}

	codec := piece[0]
	ciphertext := piece[pieceHeader:]
	data, err := k.aead.Open(ciphertext[:0], piece[1:pieceHeader], ciphertext, pieceContext(codec, label))
	if err != nil {
		return nil, errors.New("authentication failed")
	}

	if codec == codecZstd {
		return decompress(data)
	}
	return data, nil
}

func pieceContext(codec byte, label []byte) []byte {
	return slices.Concat([]byte(pieceLabel), []byte{codec}, label)
}

func worthCompressing(data []byte) bool {
	if len(data) < 8*sampleSize {
		return len(data) >= minCompressed
	}
	sample := data[len(data)/2:][:sampleSize]
	return len(encoder.EncodeAll(sample, nil)) < sampleSize*31/32
}

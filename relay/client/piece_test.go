package client

import (
	"bytes"
	"crypto/rand"
	"slices"
	"testing"

	"golang.org/x/crypto/chacha20poly1305"
)

func TestPieces(t *testing.T) {
	s := open(t, newFixture(t).options("p"))
	label := []byte("label")
	noise := make([]byte, 100_000)
	rand.Read(noise)
	for _, test := range []struct {
		data  []byte
		limit int
	}{{nil, 41}, {noise, len(noise) + 41}, {make([]byte, 1000), 100}, {make([]byte, MaxItem), 1000}} {
		piece, ok := bytes.CutPrefix(s.SealPiece([]byte("earlier"), test.data, label), []byte("earlier"))
		if !ok || len(piece) > test.limit {
			t.Fatalf("%d bytes became %d", len(test.data), len(piece))
		}

		_, err := s.OpenPiece(slices.Clone(piece), []byte("other"))
		wantError(t, err, ErrCorrupt)
		_, err = s.OpenPiece(slices.Concat([]byte{1 - piece[0]}, piece[1:]), label)
		wantError(t, err, ErrCorrupt)
		for n := range 41 {
			_, err = s.OpenPiece(slices.Clone(piece[:n]), label)
			wantError(t, err, ErrCorrupt)
		}

		if got, err := s.OpenPiece(piece, label); err != nil || !bytes.Equal(got, test.data) {
			t.Errorf("got %d of %d bytes: %v", len(got), len(test.data), err)
		}
	}
}

func TestPieceFormatIsAsDocumented(t *testing.T) {
	s := open(t, newFixture(t).options("p"))
	piece := s.SealPiece(nil, []byte("data"), []byte("label"))
	aead, err := chacha20poly1305.NewX(s.Key()[:32])
	check(t, err)
	if got, err := aead.Open(nil, piece[1:25], piece[25:], []byte("hearth/piece/v1\x00label")); string(got) != "data" {
		t.Errorf("got %q: %v", got, err)
	}
}

package browse

import (
	"bytes"
	"crypto/rand"
	"slices"
	"testing"

	"hearth/internal/data/spill"
)

// fillBuffer adds random rows of about size bytes in all, until the buffer refuses a row.
func fillBuffer(b *rowBuffer, size int) (rows [][]byte) {
	for range size / blockSize {
		row := make([]byte, blockSize)
		rand.Read(row)
		if !b.add(csvRow{cells: row}) {
			break
		}
		rows = append(rows, row)
	}
	return rows
}

func wantBuffered(t *testing.T, b *rowBuffer, want [][]byte) {
	t.Helper()
	var got [][]byte
	err := b.each(func(row csvRow) error {
		got = append(got, bytes.Clone(row.cells))
		return nil
	})
	if err != nil || !slices.EqualFunc(got, want, bytes.Equal) {
		t.Errorf("got %d rows, want the %d rows that were added: %v", len(got), len(want), err)
	}
}

func TestRowsBeyondTheMemoryWaitInAFile(t *testing.T) {
	var b rowBuffer
	defer b.close()

	rows := fillBuffer(&b, maxBuffered*3/2)
	if b.isFull() || b.blockBytes > maxBuffered {
		t.Fatalf("the buffer has %d bytes in memory; full is %v", b.blockBytes, b.isFull())
	}
	wantBuffered(t, &b, rows)
}

func TestFullTemporaryFileLosesNoRow(t *testing.T) {
	small, err := spill.New(maxBuffered / 2)
	if err != nil {
		t.Fatal(err)
	}
	b := rowBuffer{spill: small}
	defer b.close()

	rows := fillBuffer(&b, 2*maxBuffered)
	if !b.isFull() {
		t.Error("the buffer takes rows that the file refuses")
	}
	wantBuffered(t, &b, rows)
}

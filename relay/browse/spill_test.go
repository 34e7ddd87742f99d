package browse

import (
	"bytes"
	"crypto/rand"
	"io"
	"os"
	"slices"
	"testing"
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

func TestRowsWaitInAnEncryptedFile(t *testing.T) {
	var b rowBuffer
	rows := fillBuffer(&b, maxBuffered*3/2)
	if b.isFull() || b.blockBytes > maxBuffered {
		t.Fatalf("the buffer has %d bytes in memory; full is %v", b.blockBytes, b.isFull())
	}
	wantBuffered(t, &b, rows)

	stored, err := io.ReadAll(io.NewSectionReader(b.spill.file, 0, maxSpilled))
	if err != nil || len(stored) < maxBuffered || bytes.Contains(stored, rows[0][:32]) {
		t.Errorf("the file of %d bytes must hold the rows, and not show them: %v", len(stored), err)
	}

	b.close()
	if _, err := os.Stat(b.spill.file.Name()); !os.IsNotExist(err) {
		t.Errorf("the file remains: %v", err)
	}
}

func TestFailedTemporaryFileLosesNoRow(t *testing.T) {
	var b rowBuffer
	defer b.close()
	rows := fillBuffer(&b, maxBuffered*3/2)

	readOnly, err := os.Open(os.DevNull)
	if err != nil {
		t.Fatal(err)
	}
	defer readOnly.Close()

	file := b.spill.file
	b.spill.file = readOnly
	rows = append(rows, fillBuffer(&b, 2*maxBuffered)...)
	b.spill.file = file

	if !b.isFull() {
		t.Error("the buffer takes rows that the file refuses")
	}
	wantBuffered(t, &b, rows)
}

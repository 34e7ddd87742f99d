package spill

import (
	"bytes"
	"io"
	"os"
	"slices"
	"testing"
)

func TestFile(t *testing.T) {
	f, err := New(200)
	if err != nil {
		t.Fatal(err)
	}

	want := []string{"a longer first block", "second"}
	for _, block := range want {
		if err := f.Add([]byte(block)); err != nil {
			t.Fatal(err)
		}
	}
	if f.Add(make([]byte, 200)) == nil {
		t.Error("the file exceeds its limit")
	}

	var got []string
	err = f.Each(func(block []byte) error {
		got = append(got, string(block))
		return nil
	})
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q, %v", got, err)
	}

	stored, err := io.ReadAll(io.NewSectionReader(f.file, 0, 1000))
	if err != nil || len(stored) == 0 || bytes.Contains(stored, []byte("second")) {
		t.Errorf("the file must hold the blocks, and not show them: %q, %v", stored, err)
	}

	f.Close()
	if _, err := os.Stat(f.file.Name()); !os.IsNotExist(err) {
		t.Errorf("the file remains: %v", err)
	}
}

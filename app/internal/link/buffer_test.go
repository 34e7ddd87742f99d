package link

import (
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"
)

// slowReader takes delay for each read.
type slowReader struct {
	io.Reader
	delay time.Duration
}

func (r slowReader) Read(p []byte) (int, error) {
	time.Sleep(r.delay)
	return r.Reader.Read(p)
}

func TestFillingBody(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		for _, test := range []struct {
			content string
			delay   time.Duration
			want    string
			err     error
		}{
			{content: "abcdef", want: "abcd"},
			{content: "ab", want: "ab", err: io.EOF},
			{content: "abcdef", delay: time.Second, want: "a"}, // a slow line shows its progress
		} {
			line := slowReader{iotest.OneByteReader(strings.NewReader(test.content)), test.delay}
			p := make([]byte, 4)
			n, err := fillingBody{io.NopCloser(line)}.Read(p)
			if string(p[:n]) != test.want || !errors.Is(err, test.err) {
				t.Errorf("%+v: got %q, %v", test, p[:n], err)
			}
		}
	})
}

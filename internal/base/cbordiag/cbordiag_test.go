package cbordiag

import (
	"bytes"
	"testing"

	"github.com/fxamacker/cbor/v2"
)

var notations = map[string]string{
	"\xfa\x41\xf0\xcc\xcd":                            "30.1",
	"\x82\xfa\xc1\xa8\x00\x00\xfa\x7f\x7f\xff\xff":    "[-21.0, 3.4028235e+38]",
	"\x82\xfa\x7f\x80\x00\x00\xfa\x7f\xc0\x00\x00":    "[Infinity, NaN]",
	"\xfb\x40\x3e\x19\x99\xa0\x00\x00\x00":            "30.100000381469727",
	"\xbf\x66\"1.5_2\xc1\xf9\x4d\x44\x01\x7f\xff\xff": `{_ "\"1.5_2": 1(21.0625), 1: ""_}`,
}

func TestNotation(t *testing.T) {
	for data, want := range notations {
		if got, err := Notation([]byte(data)); got != want || err != nil {
			t.Errorf("%x is %s, %v; want %s", data, got, err, want)
		}
	}
}

// Without a 32-bit float, the notation is the library's.
func FuzzNotation(f *testing.F) {
	for data := range notations {
		f.Add([]byte(data))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		got, err := Notation(data)
		want, wantErr := cbor.Diagnose(data)
		if (err == nil) != (wantErr == nil) || err == nil && got != want && !bytes.Contains(data, []byte{0xfa}) {
			t.Errorf("%x is %s, %v; want %s, %v", data, got, err, want, wantErr)
		}
	})
}

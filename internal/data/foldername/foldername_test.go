package foldername

import (
	"testing"

	"golang.org/x/net/idna"
)

func TestReadable(t *testing.T) {
	encode := func(name string) string {
		stream, err := idna.Punycode.ToASCII(name)
		if err != nil {
			t.Fatal(err)
		}
		return stream
	}

	for stream, want := range map[string]string{
		"xn--d1acoigc6ae0f":    "Документы",
		"xn--d1acoigc6ae0f--2": "Документы--2",
		encode("мои-фото-2"):   "Мои фото 2",
		encode("v1.写真"):        "V1.写真",
		encode("ışık"):         "Işık",
	} {
		if got := Readable(stream); got != want {
			t.Errorf("Readable(%q) = %q, want %q", stream, got, want)
		}
	}

	for _, stream := range []string{
		"", "photos", "my-photos--2", "xn--", "xn--99999999", "xn--photos-", "xn--D1ACOIGC6AE0F",
		encode("Документы"), encode("документы-"), encode("доку\u202eменты"), encode("\u200b"),
	} {
		if got := Readable(stream); got != stream {
			t.Errorf("Readable(%q) = %q, want the name as it is", stream, got)
		}
	}
}

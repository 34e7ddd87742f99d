package foldermanager

import (
	"cmp"
	"strconv"
	"strings"

	"golang.org/x/net/idna"
	"golang.org/x/text/unicode/norm"

	"hearth/internal/base/escape"
	"hearth/internal/data/foldername"
	"hearth/relay/client"
)

func nextGeneration(stream string) string {
	return foldername.Base(stream) + "--" + strconv.Itoa(foldername.Generation(stream)+1)
}

// latest returns the last generation of a stream.
func latest(streams []client.BlobStream, stream string) string {
	for _, s := range streams {
		if foldername.Replaces(s.Name, stream) {
			stream = s.Name
		}
	}
	return stream
}

// streamName returns the stream for a new folder with a name. The nth folder of a name gets a number.
// A long name loses its end.
func streamName(name string, n int) string {
	name = foldername.Separators().ReplaceAllString(strings.ToLower(norm.NFC.String(name)), "-")
	suffix := ""
	if n > 1 {
		suffix = "-" + strconv.Itoa(n)
	}

	for ; ; name = escape.Truncate(name, len(name)-1) {
		stream, err := idna.Punycode.ToASCII(cmp.Or(strings.Trim(name, "-_."), "folder") + suffix)
		if err == nil && len(stream) <= foldername.MaxBase {
			return stream
		}
	}
}

// Package foldername derives a synced folder's name from that of its stream.
//
// The window shows no streams, so a stream's name carries the folder's: in Punycode if it is not
// ASCII, and with a generation after each move, as in "photos--2". No derived name ends that way.
package foldername

import (
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/net/idna"

	"hearth/internal/escape"
)

// MaxBase is the longest result of [Base] in bytes. It leaves room for the generation within the
// protocol's limit.
const MaxBase = 64 - len("--9999")

// Separators matches what stands between the words of a name.
var Separators = regexp.MustCompile(`[^\pL\pM\pN_.]+`)

var generationSuffix = regexp.MustCompile(`--([0-9]{1,4})$`)

// Base returns what the generations of a folder's stream share.
func Base(stream string) string {
	return escape.Truncate(generationSuffix.ReplaceAllString(stream, ""), MaxBase)
}

// Generation returns 1 for a stream that no move has named.
func Generation(stream string) int {
	n, _ := strconv.Atoi(strings.TrimPrefix(generationSuffix.FindString(stream), "--"))
	return max(n, 1)
}

// Replaces reports whether a stream is a later generation of former.
func Replaces(stream, former string) bool {
	return strings.HasPrefix(stream, Base(former)+"--") && Base(stream) == Base(former) && Generation(stream) > Generation(former)
}

// Display returns the name of the folder in a stream. It is usable as a directory's name.
func Display(stream string) string {
	name, err := idna.Punycode.ToUnicode(Base(stream))
	if err != nil {
		name = stream
	}

	name = strings.Trim(Separators.ReplaceAllString(name, " "), ". ")
	if !filepath.IsLocal(name) { // empty, or a device on Windows
		name = strings.TrimSpace("folder " + name)
	}
	first, size := utf8.DecodeRuneInString(name)
	return string(unicode.ToTitle(first)) + name[size:]
}

// Package foldername derives a synced folder's name from that of its stream, and recognizes its entries.
//
// The relay cannot read a folder, so a stream's name carries the folder's: in Punycode if it is not
// ASCII, and with a generation after each move, as in "photos--2". No derived name ends that way.
package foldername

import (
	"path/filepath"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/net/idna"

	"hearth/internal/base/escape"
	"hearth/internal/base/lazyregexp"
)

// MaxBase is the longest result of [Base] in bytes. It leaves room for the generation within the
// protocol's limit.
const MaxBase = 64 - len("--9999")

// Separators matches what stands between the words of a name.
var Separators = lazyregexp.New(`[^\pL\pM\pN_.]+`)

var generationSuffix = lazyregexp.New(`--([0-9]{1,4})$`)

// Base returns what the generations of a folder's stream share.
func Base(stream string) string {
	return escape.Truncate(generationSuffix().ReplaceAllString(stream, ""), MaxBase)
}

// Generation returns 1 for a stream that no move has named.
func Generation(stream string) int {
	n, _ := strconv.Atoi(strings.TrimPrefix(generationSuffix().FindString(stream), "--"))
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

	name = strings.Trim(Separators().ReplaceAllString(name, " "), ". ")
	if !filepath.IsLocal(name) { // empty, or a device on Windows
		name = strings.TrimSpace("folder " + name)
	}
	first, size := utf8.DecodeRuneInString(name)
	return string(unicode.ToTitle(first)) + name[size:]
}

// Readable returns a stream's name for people: the folder's name and the generation if the name is
// in Punycode, and otherwise the name itself. It decodes only the form that a folder gets, so that
// another stream cannot pass for the folder's.
func Readable(stream string) string {
	generation := generationSuffix().FindString(stream)
	base := strings.TrimSuffix(stream, generation)
	if !strings.Contains(base, "xn--") || len(base) > MaxBase {
		return stream
	}

	name, err := idna.Punycode.ToUnicode(base)
	if err != nil {
		return stream
	}

	words := Separators().ReplaceAllString(strings.ToLower(name), "-")
	canonical, err := idna.Punycode.ToASCII(strings.Trim(words, "-_."))
	if err != nil || canonical != base {
		return stream
	}
	return Display(stream) + generation
}

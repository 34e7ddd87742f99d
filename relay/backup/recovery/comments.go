package recovery

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"hearth/internal/base/escape"
)

// header starts a recovery file. An update recognizes its lines by their text, so add a line
// that changes to formerHeader. The commands use --identity, the name of --recovery-file that
// every release knows, because a rescue may have only an older program.
var header = []string{
	"# Hearth recovery file. Encrypted backups cannot be restored without it.",
	"# With a backup or an access key, it also opens the synced folders that it covers.",
	"# Keep it private, and keep a copy away from home. For a bucket, keep its key too.",
	"# To restore, install Hearth and choose this file on its first page, or run:",
	"#     hearth restore --identity THIS-FILE",
	"# To join a folder without its passphrase, choose this file in the window, or run:",
	"#     hearth sync FOLDER --identity THIS-FILE",
}

// formerHeader holds the other lines that releases have written.
var formerHeader = []string{
	"# Keep it private, and keep a copy away from the computer that runs Hearth.",
	"# To restore, open Backups in Hearth, or run: hearth restore --identity THIS-FILE BACKUP",
	"# Synced folders also need their passphrases, which are neither in this file nor in a backup.",
}

const (
	publicKeyLabel = "# public key: " // as age-keygen writes it

	// maxPlaceLength limits each of the [Places], in bytes. It is the longest path of Linux.
	maxPlaceLength = 4096
)

// Places says where a relay keeps its backups. It has no credentials. Any field may be empty, and
// none is validated.
type Places struct {
	Relay  string // its name
	Folder string // the backup folder, on the relay's computer

	Bucket   string // s3://BUCKET/PREFIX
	Endpoint string // empty for Amazon S3
	Region   string
}

// field is one of the [Places]. Its label names Hearth, so that it matches no comment of the user.
type field struct {
	label string
	value *string
}

func (p *Places) fields() []field {
	return []field{
		{"Hearth relay", &p.Relay},
		{"Hearth backup folder", &p.Folder},
		{"Hearth bucket", &p.Bucket},
		{"Hearth bucket endpoint", &p.Endpoint},
		{"Hearth bucket region", &p.Region},
	}
}

// comments returns one line for each field that has a value.
func (p Places) comments(prefix string) (lines []string) {
	for _, f := range p.fields() {
		if *f.value != "" {
			lines = append(lines, "# "+prefix+f.label+": "+quote(escape.Abbreviate(*f.value, maxPlaceLength)))
		}
	}
	return lines
}

// quote returns a Go string literal for a value that would not survive as the rest of a line.
func quote(value string) string {
	printable := utf8.ValidString(value) && !strings.ContainsFunc(value, func(r rune) bool { return !strconv.IsPrint(r) })
	if printable && value == strings.TrimSpace(value) && value[0] != '"' {
		return value
	}
	return strconv.Quote(value)
}

func unquote(text string) string {
	value, err := strconv.Unquote(text)
	if err != nil || text[0] != '"' {
		return text
	}
	return value
}

// addComment parses a line that starts with "#". In files that were joined, the last value of a
// place counts, as the last key does.
func (f *File) addComment(line string) {
	bare := strings.TrimSpace(line)
	if slices.Contains(header, bare) || slices.Contains(formerHeader, bare) {
		return
	}

	label, text, _ := strings.Cut(bare[1:], ":")
	var p Places
	for _, field := range p.fields() {
		if field.label == strings.TrimSpace(label) {
			*field.value = unquote(strings.TrimSpace(text))
		}
	}

	switch {
	case p == Places{}:
		f.lines = append(f.lines, line)
	case p.Endpoint != "":
		f.Endpoint = p.Endpoint
	case p.Region != "":
		f.Region = p.Region
	case p.Bucket != "" && f.Bucket == "": // its endpoint may precede it
		f.Bucket = p.Bucket
	default:
		f.setPlaces(p)
	}
}

// setPlaces applies the places that p has, and reports whether that changes any.
func (f *File) setPlaces(p Places) bool {
	before := f.Places
	f.Relay = cmp.Or(p.Relay, f.Relay)
	f.Folder = cmp.Or(p.Folder, f.Folder)
	if p.Bucket != "" {
		f.Bucket = p.Bucket
		f.Endpoint = p.Endpoint
		f.Region = p.Region
	}

	var replaced Places
	if f.Folder != before.Folder {
		replaced.Folder = before.Folder
	}
	if f.Bucket != before.Bucket || f.Endpoint != before.Endpoint {
		replaced.Bucket = before.Bucket
		replaced.Endpoint = before.Endpoint
		replaced.Region = before.Region
	}
	f.lines = append(replaced.comments("Earlier "), f.lines...)
	return f.Places != before
}

// encode returns the file as UTF-8, which the age tool needs.
func (f *File) encode() []byte {
	lines := slices.Concat(header, f.comments(""))
	for _, line := range f.lines {
		_, publicKey, isKey := parseIdentity(line)
		if isKey && !slices.Contains(f.lines, publicKeyLabel+publicKey) {
			lines = append(lines, publicKeyLabel+publicKey)
		}
		lines = append(lines, line)
	}

	newline := "\n"
	if f.crlf {
		newline = "\r\n"
	}
	return []byte(strings.TrimRight(strings.Join(lines, newline), newline) + newline)
}

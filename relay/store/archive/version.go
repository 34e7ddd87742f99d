package archive

import (
	"bytes"
	"encoding/json"
	"errors"
	"strings"

	"hearth/internal/base/cause"
)

// ErrNewer means that an archive has a later format version than this program reads. It is no sign of damage.
var ErrNewer = cause.WithHint(errors.New("the file was written by a newer version of Hearth"), "update Hearth")

// refuseHeader returns the error for a header of no known version.
//
// A flipped bit can raise the version too. But a version follows from the manifest (see
// [Manifest.magic]), so the manifest of a later version has a key that this program does not know.
func (r *Reader) refuseHeader(header string) error {
	name := magic[:len(magic)-2]
	isLater := strings.HasPrefix(header, name) && strings.HasSuffix(header, "\n") && header > magicV5

	switch {
	case strings.HasPrefix(ageMagic, header):
		return r.corrupt(nil, "it is encrypted: decrypt it with age first")
	case !isLater:
		return r.corrupt(nil, "unrecognized header")
	case r.readsKnownManifest():
		return r.corrupt(nil, "its version does not fit its manifest")
	default:
		return ErrNewer
	}
}

// readsKnownManifest reads the next record, and reports whether it is a manifest with only known keys.
func (r *Reader) readsKnownManifest() bool {
	kind, size, err := r.readHeader()
	if err != nil || kind != kindManifest {
		return false
	}

	body, err := r.readBody(size)
	if err != nil {
		return false
	}

	decoder := json.NewDecoder(bytes.NewReader(body))
	decoder.DisallowUnknownFields()
	return decoder.Decode(new(Manifest)) == nil
}

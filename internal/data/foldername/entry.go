package foldername

import "bytes"

// EntryMagic starts each decrypted item in a folder's stream.
const EntryMagic = "hearth-sync"

// IsEntry reports whether a decrypted item is an entry of a folder's log, in any format.
func IsEntry(item []byte) bool {
	rest, ok := bytes.CutPrefix(item, []byte(EntryMagic))
	return ok && len(rest) > 0 && rest[0] < '\t' // a format byte, where a note would continue with text
}

package escape

import "bytes"

// StripColors removes a terminal's color codes, and keeps all other control sequences. It does
// not change text, and may return text itself.
func StripColors(text []byte) []byte {
	i := bytes.IndexByte(text, '\x1b')
	if i < 0 {
		return text
	}

	stripped := make([]byte, 0, len(text))
	for ; i >= 0; i = bytes.IndexByte(text, '\x1b') {
		n := colorCodeLen(text[i:])
		if n == 0 {
			i++
		}
		stripped = append(stripped, text[:i]...)
		text = text[i+n:]
	}
	return append(stripped, text...)
}

// colorCodeLen returns the length of the color code that starts text, or 0. Besides SGR, it
// accepts "erase in line" and "select ASCII", which grep and tput add to their colors.
func colorCodeLen(text []byte) int {
	const selectASCII = "\x1b(B"
	if bytes.HasPrefix(text, []byte(selectASCII)) {
		return len(selectASCII)
	}

	rest, ok := bytes.CutPrefix(text, []byte("\x1b["))
	rest = bytes.TrimLeft(rest, "0123456789;:")
	if ok && len(rest) > 0 && (rest[0] == 'm' || rest[0] == 'K') {
		return len(text) - len(rest) + 1
	}
	return 0
}

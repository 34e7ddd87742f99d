package protocol

import "fmt"

// Name is a valid stream name; see [ParseName].
type Name string

// NameError reports an invalid stream name.
type NameError struct {
	Text string
}

func (e *NameError) Error() string {
	return fmt.Sprintf("%.80q is not a valid name: use 1 to %d characters from a-z, 0-9, '-', '_' and '.', starting with a letter or digit",
		e.Text, MaxName)
}

// ParseName checks that text matches [a-z0-9][a-z0-9_.-]{0,63}. Errors are of type
// [*NameError].
func ParseName(text string) (Name, error) {
	if text == "" || len(text) > MaxName || !letterOrDigit(text[0]) {
		return "", &NameError{text}
	}
	for i := 1; i < len(text); i++ {
		switch c := text[i]; {
		case letterOrDigit(c), c == '-', c == '_', c == '.':
		default:
			return "", &NameError{text}
		}
	}
	return Name(text), nil
}

func letterOrDigit(c byte) bool {
	return 'a' <= c && c <= 'z' || '0' <= c && c <= '9'
}

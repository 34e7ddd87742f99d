package input

import (
	"errors"
	"fmt"
	"strings"

	"github.com/dustin/go-humanize"

	"hearth/internal/base/lazyregexp"
)

// bitsRegexp matches the end of a size whose unit may mean bits: 500Kb or 8 mb/s, but not 500kb.
var bitsRegexp = lazyregexp.New(`([KG]i?b|Mib|b ?/s)$`)

// Size parses a number of bytes with an optional unit, such as 500MB or "1.5 GiB".
func Size(text string) (uint64, error) {
	if strings.Contains(text, ",") { // ParseBytes would read "1,5 GB" as 15 GB
		return 0, errors.New("a size must not have a comma")
	}
	return humanize.ParseBytes(text)
}

// SizeWarning describes a valid size, or size per second, that is probably a mistake. It returns ""
// for all other text. The result has no "warning:" prefix.
func SizeWarning(text string) string {
	const smallest = 1000 // bytes; no limit that people mean is lower

	text = strings.TrimSpace(text)
	bytes, err := Size(strings.TrimSuffix(text, "/s"))
	if err != nil || !strings.ContainsAny(text, "123456789") {
		return ""
	}

	means := fmt.Sprintf("%s means %s", text, humanize.Bytes(bytes))
	switch {
	case thousandsRegexp().MatchString(text):
		return means + thousandsAdvice
	case bytes < smallest:
		return means + ": add a unit, such as MB"
	case bitsRegexp().MatchString(text):
		return means + ", not bits: divide bits by 8, or write B to confirm"
	}
	return ""
}

// Package version holds the program's version, and checks the versions that other computers report.
package version

import "hearth/internal/base/lazyregexp"

// Current is the version of this program. The build sets it with -ldflags -X.
var Current = "dev"

var pattern = lazyregexp.New(`^[0-9A-Za-z][0-9A-Za-z.+~_-]{0,39}$`)

// Clean returns a reported version if it is one word of up to 40 letters, digits and ".+~_-",
// and otherwise "".
func Clean(reported string) string {
	if !pattern().MatchString(reported) {
		return ""
	}
	return reported
}

package ruleeditor

import (
	"os"
	"strings"

	"github.com/thlib/go-timezone-local/tzlocal"
)

// localZone returns the IANA name of the local time zone, or "UTC" if it is unknown.
func localZone() string {
	if name := os.Getenv("TZ"); name != "" && !strings.HasPrefix(name, ":") {
		return name
	}
	if name, err := tzlocal.LocalTZ(); err == nil && name != "" {
		return name
	}
	return "UTC"
}

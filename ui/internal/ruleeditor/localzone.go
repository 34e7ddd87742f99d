package ruleeditor

import (
	"os"
	"strings"
	"sync"

	"github.com/thlib/go-timezone-local/tzlocal"
)

// localZone returns the IANA name of the local time zone, or "UTC" if it is unknown.
// The lookup starts a program on Windows, so it is cached.
var localZone = sync.OnceValue(func() string {
	if name := os.Getenv("TZ"); name != "" && !strings.HasPrefix(name, ":") {
		return name
	}
	if name, err := tzlocal.LocalTZ(); err == nil && name != "" {
		return name
	}
	return "UTC"
})

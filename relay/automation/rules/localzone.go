package rules

import (
	"strings"
	"time"

	"github.com/thlib/go-timezone-local/tzlocal"

	"hearth/internal/base/input"
)

// LocalZone returns the name of this computer's time zone, such as Europe/Berlin. It returns ""
// if the zone has no known name and is not UTC.
func LocalZone() string {
	name := input.ZoneVariable()
	if strings.HasPrefix(name, "/") {
		_, name, _ = strings.Cut(name, "/zoneinfo/")
		return name
	}
	if input.CheckZone() != nil {
		return ""
	}
	if name != "" {
		return name
	}

	name, err := tzlocal.LocalTZ()
	if err == nil && name != "" {
		return name
	}
	if abbreviation, _ := time.Now().Zone(); abbreviation == "UTC" {
		return "UTC"
	}
	return ""
}

package rules

import (
	"os"
	"strings"
	"time"

	"github.com/thlib/go-timezone-local/tzlocal"
)

// LocalZone returns the name of this computer's time zone, such as Europe/Berlin. It returns ""
// if the zone has no known name and is not UTC.
func LocalZone() string {
	name := strings.TrimPrefix(os.Getenv("TZ"), ":")
	if strings.HasPrefix(name, "/") && name != "/etc/localtime" {
		_, name, _ = strings.Cut(name, "/zoneinfo/")
		return name
	}
	if name != "" && name != "/etc/localtime" {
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

package input

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"hearth/internal/base/lazyregexp"
)

// systemZoneFile holds the time zone of a Unix system. Without it, the system uses UTC.
const systemZoneFile = "/etc/localtime"

// utcRegexp matches the values of TZ that mean UTC.
var utcRegexp = lazyregexp.New(`(?i)^((UTC|GMT)([+-]?0+)?)?$`)

// ZoneVariable returns the name or the file of the time zone that the variable TZ selects.
// It returns "" if the system's zone applies, as it always does on Windows.
func ZoneVariable() string {
	value, ok := os.LookupEnv("TZ")
	zone := strings.TrimPrefix(value, ":")
	switch {
	case !ok, runtime.GOOS == "windows", zone == systemZoneFile:
		return ""
	case utcRegexp().MatchString(zone):
		return "UTC"
	}
	return zone
}

// CheckZone fails if package time cannot load the zone in the variable TZ, and so uses UTC instead.
func CheckZone() error {
	zone := ZoneVariable()
	if zone == "" || canLoadZone(zone) {
		return nil
	}

	cure := "set it to a name such as Europe/Berlin"
	switch {
	case strings.ContainsAny(zone, `"'`):
		cure = "remove its quotes"
	case strings.HasSuffix(zone, "\r"):
		cure = "save the file that sets it with Unix line endings (LF)"
	}
	return fmt.Errorf("the variable TZ has the unknown time zone %#.100q: %s", zone, cure)
}

func canLoadZone(zone string) bool {
	if !filepath.IsAbs(zone) {
		_, err := time.LoadLocation(zone)
		return err == nil && zone != "Local"
	}

	const maxZoneFile = 1 << 20 // bytes; real files have a few kilobytes
	info, err := os.Stat(zone)
	if err != nil || !info.Mode().IsRegular() || info.Size() > maxZoneFile {
		return false
	}

	data, _ := os.ReadFile(zone) // an unreadable file fails to load below
	_, err = time.LoadLocationFromTZData(zone, data)
	return err == nil
}

// checkLocal is like [CheckZone], but accepts every zone other than [time.Local].
func checkLocal(zone *time.Location) error {
	if zone != time.Local {
		return nil
	}
	return CheckZone()
}

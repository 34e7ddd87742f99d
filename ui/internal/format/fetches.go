package format

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"hearth/internal/admin"
	"hearth/relay/console"
)

// Behind summarizes the readers of one stream, as in "desktop is 40 behind, last fetch 3 days
// ago". It returns "" if no reader is behind.
func Behind(fetches []admin.Fetch, now time.Time) string {
	switch behind := onlyBehind(fetches); len(behind) {
	case 0:
		return ""
	case 1:
		f := behind[0]
		return fmt.Sprintf("%s is %s behind, last fetch %s", ShortenMiddle(f.Reader(), MaxTitleLen), Number(f.Behind()), Ago(f.Time, now))
	default:
		return Number(len(behind)) + " devices are behind"
	}
}

// Fetch describes one reader of a stream, as in "desktop: fetched up to 4, 40 behind, last fetch 3 days ago".
func Fetch(f admin.Fetch, now time.Time) string {
	progress := "fetched everything"
	if f.Behind() > 0 {
		progress = fmt.Sprintf("fetched up to %s, %s behind", Number(f.Position), Number(f.Behind()))
	}
	return fmt.Sprintf("%s: %s, last fetch %s", f.Reader(), progress, Ago(f.Time, now))
}

// DeviceFetches summarizes the streams that one device reads, as in "40 behind in notes, last
// fetch 3 days ago". It returns "" if the device reads none.
func DeviceFetches(fetches []admin.Fetch, now time.Time) string {
	const maxNamed = 2 // streams that fit a line

	if len(fetches) == 0 {
		return ""
	}
	behind := onlyBehind(fetches)
	if len(behind) == 0 {
		last := slices.MaxFunc(fetches, func(a, b admin.Fetch) int { return a.Time.Compare(b.Time) })
		return fmt.Sprintf("Fetched everything in %s, last fetch %s", Plural(len(fetches), "stream", "streams"), Ago(last.Time, now))
	}

	var parts []string
	for _, f := range behind[:min(len(behind), maxNamed)] {
		name := StreamName(console.StreamRef(f.StreamName))
		parts = append(parts, fmt.Sprintf("%s behind in %s, last fetch %s", Number(f.Behind()), name, Ago(f.Time, now)))
	}
	if more := len(behind) - maxNamed; more > 0 {
		parts = append(parts, "behind in "+Plural(more, "more stream", "more streams"))
	}
	return strings.Join(parts, " · ")
}

func onlyBehind(fetches []admin.Fetch) []admin.Fetch {
	return slices.DeleteFunc(slices.Clone(fetches), func(f admin.Fetch) bool { return f.Behind() == 0 })
}

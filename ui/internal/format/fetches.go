package format

import (
	"fmt"
	"slices"
	"time"

	"hearth/relay/admin"
)

// Behind summarizes the readers of one stream, as in "desktop is 40 behind, last fetch 3 days
// ago". It returns "" if no reader is behind. It leaves the refused readers to [Refused].
func Behind(fetches []admin.Fetch, now time.Time) string {
	behind := slices.DeleteFunc(slices.Clone(fetches), func(f admin.Fetch) bool { return f.Refusal != nil || f.UpToDate() })
	switch len(behind) {
	case 0:
		return ""
	case 1:
		return readerIs(behind[0]) + lastFetch(behind[0], now)
	default:
		return Number(len(behind)) + " devices are behind"
	}
}

// Refused summarizes the refused readers, as in "desktop is refused at position 12 (cursor_ahead)".
// It returns "" if there is none.
func Refused(fetches []admin.Fetch) string {
	refused := slices.DeleteFunc(slices.Clone(fetches), func(f admin.Fetch) bool { return f.Refusal == nil })
	switch {
	case len(refused) == 0:
		return ""
	case len(refused) == 1:
		return readerIs(refused[0])
	case refused[0].KeyID == refused[1].KeyID:
		return fmt.Sprintf("%s is refused in %s streams", ShortenMiddle(refused[0].Reader(), MaxTitleLen), Number(len(refused)))
	default:
		return Number(len(refused)) + " devices are refused"
	}
}

// Fetch describes one reader of a stream, as in "desktop: 40 behind, last fetch 3 days ago".
func Fetch(f admin.Fetch, now time.Time) string {
	text := f.Reader() + ": " + f.State() + lastFetch(f, now)
	if f.KeyID == "" {
		text += ". " + admin.KeylessReaders
	}
	return text
}

// DeviceFetches summarizes the streams that one device reads, as in "40 behind in notes, last
// fetch 3 days ago". It returns "" if the device reads none.
func DeviceFetches(fetches []admin.Fetch, now time.Time) string {
	if len(fetches) == 0 {
		return ""
	}
	last := slices.MaxFunc(fetches, func(a, b admin.Fetch) int { return a.Time.Compare(b.Time) })
	return admin.DeviceState(fetches) + lastFetch(last, now)
}

func readerIs(f admin.Fetch) string {
	return ShortenMiddle(f.Reader(), MaxTitleLen) + " is " + f.State()
}

func lastFetch(f admin.Fetch, now time.Time) string {
	if f.Time.IsZero() {
		return ""
	}
	return ", last fetch " + Ago(f.Time, now)
}

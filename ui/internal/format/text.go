// Package format formats numbers, times and names for display.
package format

import (
	"hearth/internal/base/cause"
	"hearth/internal/base/wording"
	"hearth/relay/admin/refusal"
)

// MaxTitleLen is the number of characters of a name that fit in a title.
const MaxTitleLen = 40

// MaxNotificationLen is the number of characters shown of an alert. It exceeds what desktops display.
const MaxNotificationLen = 300

// MaxLineLen is the number of characters shown of a type or name.
const MaxLineLen = 60

// MaxNameLen is the number of characters shown of an untrusted name: the length of a DNS
// label (RFC 1035, section 2.3.4).
const MaxNameLen = 63

// Shorten truncates s to n characters and an ellipsis.
func Shorten(s string, n int) string {
	runes := []rune(s)
	if len(runes) <= n {
		return s
	}
	return Elide(runes, n, false)
}

// ShortenMiddle is like Shorten but keeps both ends, because names often differ in their
// suffix.
func ShortenMiddle(name string, n int) string {
	runes := []rune(name)
	if len(runes) <= n {
		return name
	}
	return Elide(runes, n, true)
}

// Elide keeps n characters of text and puts an ellipsis at the end or in the middle.
func Elide(text []rune, n int, middle bool) string {
	end := 0
	if middle {
		end = n / 2
	}
	return string(text[:n-end]) + "…" + string(text[len(text)-end:])
}

// ElideToFit is like Elide with the most characters that fit. The whole text must not fit.
func ElideToFit(text []rune, middle bool, fits func(string) bool) string {
	low, high := 0, len(text) // low characters fit, high do not
	for low+1 < high {
		half := (low + high) / 2
		if fits(Elide(text, half, middle)) {
			low = half
		} else {
			high = half
		}
	}
	return Elide(text, low, middle)
}

// RepairAdvice is the window's remedy for corruption.
const RepairAdvice = "Choose Repair on Overview."

// Failure returns the relay's text about a failure that has the given cause. For corruption, that
// text names a command, so the window has its own.
func Failure(code cause.Code, text string) string {
	switch code {
	case cause.CorruptDatabase:
		return "The database is corrupt. " + RepairAdvice
	case cause.CorruptStream:
		return "A stream is corrupt, so a backup cannot be complete. All older backups are being kept. " + RepairAdvice
	}
	return text
}

// Error formats err and its remedy as sentences, or returns "" for nil.
func Error(err error) string {
	if err == nil {
		return ""
	}
	if cause.Of(err) == cause.Quota { // its message is for a device
		return wording.Sentence(refusal.Reason(cause.Quota, err.Error()))
	}
	return wording.ErrorSentence(withOwnRemedy(err))
}

// ErrorClause is like [cause.Text], with the window's remedies.
func ErrorClause(err error) string { return cause.Text(withOwnRemedy(err)) }

func withOwnRemedy(err error) error {
	if code := cause.Of(err); code == cause.CorruptDatabase || code == cause.CorruptStream {
		return cause.ReplaceHint(err, RepairAdvice)
	}
	return err
}

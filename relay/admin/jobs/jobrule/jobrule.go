// Package jobrule names the rules that watch a periodic job, and recognizes them. Package jobs
// writes these rules, and the engine and the default alert treat them differently.
package jobrule

import (
	"slices"
	"strings"
)

// Stream receives the reports of all jobs. Their event types tell them apart.
const Stream = "job-reports"

// The names of a job's rules are its name with these suffixes.
const (
	Silent    = " did not report"
	Failed    = " failed"
	Recovered = " works again"
	Late      = " is late" // jobs of the first recipe have this for Silent, and a reminder
	StillDown = " is still down"
)

// Suffixes ends the names of the rules that a job gets today.
var Suffixes = [...]string{Silent, Failed, Recovered}

// IsNamed reports whether a rule's name is prefix with one of the suffixes.
func IsNamed(name, prefix string) bool {
	suffix, ok := strings.CutPrefix(name, prefix)
	return ok && slices.Contains([]string{Silent, Failed, Recovered, Late, StillDown}, suffix)
}

// Siblings returns the names of the other rules of a job, or nil if name has no job's suffix.
func Siblings(name string) (names []string) {
	i := slices.IndexFunc(Suffixes[:], func(suffix string) bool { return strings.HasSuffix(name, suffix) })
	if i < 0 {
		return nil
	}

	job := strings.TrimSuffix(name, Suffixes[i])
	for _, suffix := range Suffixes {
		if job+suffix != name {
			names = append(names, job+suffix)
		}
	}
	return names
}

// Is reports whether a rule with the given streams and event types belongs to a job. Jobs of the
// first recipe have a stream each.
func Is(name string, streams, types []string) bool {
	if len(streams) != 1 {
		return false
	}
	if streams[0] != Stream {
		job, ok := strings.CutPrefix(streams[0], "job-")
		return ok && IsNamed(name, job+" job")
	}

	// A hook adds a prefix to a type that the relay reserves.
	return slices.ContainsFunc(types, func(job string) bool { return IsNamed(name, job) || IsNamed("hook."+name, job) })
}

package format

import (
	"slices"
	"strings"

	"hearth/discovery/locate"
	"hearth/internal/data/foldername"
	"hearth/relay/admin"
)

// DefaultSpace is omitted from displayed names.
const DefaultSpace = "default"

// SystemStreamTitle is the displayed name of the system event stream.
const SystemStreamTitle = "System events"

// WithSpace prefixes name with its space unless that is the default.
func WithSpace(space, name string) string {
	if space == DefaultSpace {
		return name
	}
	return space + " / " + name
}

// FullName returns the displayed name of a stream, including a non-default space.
func FullName(ref admin.StreamRef) string {
	if ref.Space == DefaultSpace {
		return StreamName(ref)
	}
	return ref.Space + " / " + StreamName(ref)
}

// StreamName returns the displayed name of a stream without its space. A folder's stream in
// Punycode gets the folder's name.
func StreamName(ref admin.StreamRef) string {
	if ref.Name == admin.RelayStream {
		return SystemStreamTitle
	}
	return foldername.Readable(ref.Name)
}

// StreamList formats event streams as a comma-separated list, with their space unless it is
// the default. Forms parse the list again, so it decodes no name.
func StreamList(space string, streams []string) string {
	names := slices.Clone(streams)
	for i, name := range names {
		if name == admin.RelayStream {
			names[i] = SystemStreamTitle
		}
	}
	return WithSpace(space, strings.Join(names, ", "))
}

// SortGroup returns a sort key that puts the system stream after all others.
func SortGroup(s *admin.Stream) int {
	if s.Name == admin.RelayStream {
		return 1
	}
	return 0
}

// RuleName returns a rule's name, with its space unless that is the default.
func RuleName(r admin.RuleRef) string { return WithSpace(r.Space, r.Name) }

// ScheduleRef returns the space and name of a schedule.
func ScheduleRef(s admin.Schedule) admin.RuleRef {
	return admin.RuleRef{Space: s.Space, Name: s.Name}
}

// Access describes what a key permits.
func Access(a admin.Access) string {
	if a == admin.AccessRead {
		return "read only"
	}
	return "read and write"
}

// OriginNote explains why a setting is fixed. It is empty for other settings.
func OriginNote(o admin.Origin) string {
	switch o {
	case admin.OriginFlag:
		return "Set on the command line. It cannot be changed here."
	case admin.OriginEnvironment:
		return "Set by an environment variable. It cannot be changed here."
	default:
		return ""
	}
}

// LocalURL returns the relay's loopback URL, which needs no key, or else its first. It returns "" for none.
func LocalURL(urls []string) (local string) {
	for _, url := range urls {
		if local == "" || locate.IsLoopback(strings.TrimPrefix(url, "http://")) {
			local = url
		}
	}
	return local
}

// StartOrEnd names a firing of a state rule.
func StartOrEnd(active bool) string {
	if active {
		return "start"
	}
	return "end"
}

// ActiveScopes names the active scopes of a rule in a sentence, or returns "".
func ActiveScopes(r admin.Rule) string {
	var parts []string
	for _, s := range r.Streams {
		switch {
		case s.Active == "":
		case len(r.Streams) == 1:
			parts = append(parts, s.Active)
		default:
			parts = append(parts, s.Active+" in "+s.Stream)
		}
	}

	if len(parts) == 0 {
		return ""
	}
	return "The condition is " + strings.Join(parts, ", and ") + "."
}

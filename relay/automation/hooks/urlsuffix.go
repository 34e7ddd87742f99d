package hooks

import (
	"strconv"
	"strings"

	"hearth/internal/base/escape"
	"hearth/relay/automation"
)

var errUnknownSignal = &automation.Rejection{
	Type:    automation.NotFound,
	Message: "unknown path after the token: use /start, /fail, /log, or an exit status from /0 to /255",
}

// signal is what a job reports with the path after the token, as in the Healthchecks pinging
// API. The zero value stands for a URL without such a path.
type signal struct {
	suffix     string // of the event's type and ID; empty for a success
	exitStatus []byte // JSON number, or nil
}

func parseSignal(path string) (signal, error) {
	path = strings.Trim(path, "/") // a client may append to a URL that ends in a slash
	switch path {
	case "":
		return signal{}, nil
	case "start", "fail", "log":
		return signal{suffix: "." + path}, nil
	}

	status, err := strconv.ParseUint(path, 10, 8)
	if err != nil {
		return signal{}, errUnknownSignal
	}

	s := signal{exitStatus: strconv.AppendUint(nil, status, 10)}
	if status != 0 {
		s.suffix = ".fail"
	}
	return s, nil
}

func (s signal) isZero() bool { return s.suffix == "" && s.exitStatus == nil }

// eventType adds the suffix to a type. It shortens a long type first, so that a failure never
// gets the type of a success.
func (s signal) eventType(name string) string {
	if limit := automation.MaxTypeName - len(s.suffix); len(name) > limit {
		name = escape.Truncate(name, limit)
	}
	return name + s.suffix
}

// eventID adds the suffix to a sender's ID, so that the end of a job is not a duplicate of its
// start.
func (s signal) eventID(id string) string {
	if id == "" {
		return ""
	}
	return eventID(id + s.suffix)
}

package synccmd

import (
	"context"

	"hearth/app/internal/config"
	"hearth/app/internal/folders/localrelay"
	"hearth/internal/connect/throttle"
)

// Traffic holds the flags for slow and metered lines.
type Traffic struct {
	Limit          speedLimit `help:"Limit the speed in each direction, for all folders together, such as 500kB (per second; at least 32KiB)." placeholder:"RATE" type:"size"`
	HoldLargeFiles bool       `help:"Hold back files above 10 MB while this linked computer is away from the home network."`
}

type speedLimit int64

// UnmarshalText parses bytes per second with an optional unit.
func (l *speedLimit) UnmarshalText(text []byte) error {
	limit, err := config.ParseRate(string(text))
	if err != nil {
		return err
	}
	*l = speedLimit(limit)
	return throttle.Check(limit)
}

// limited applies --limit to all folders that are opened with the result.
func (t Traffic) limited(ctx context.Context) context.Context {
	return throttle.NewContext(ctx, throttle.New(int64(t.Limit)))
}

// applyHold applies --hold-large-files to a folder.
func (t Traffic) applyHold(s *session) {
	switch {
	case !t.HoldLargeFiles:
	case s.chosen.URL != "":
		s.printer.warn("--hold-large-files has no effect: this folder uses --relay instead of the link")
	default:
		s.Metered = func() bool { return localrelay.Away(localrelay.RelayFolder(s.Data)) }
	}
}

package screentest

import (
	"context"
	"log/slog"

	"hearth/internal/admin"
	"hearth/relay/console"
)

// FakeHost implements the network and settings methods of a console with preset values.
type FakeHost struct {
	Network     console.Neighbourhood
	Checks      []console.Check
	Values      console.Values
	Applied     []console.Change
	LogLines    []console.LogLine
	Reply       string
	Probed      string
	ProbeResult console.Check
	Err         error

	OnChangeOffsite func(admin.OffsiteChange) error
}

// Neighbourhood returns Network and Err.
func (s *FakeHost) Neighbourhood(context.Context) (console.Neighbourhood, error) {
	return s.Network, s.Err
}

// SelfTest returns Checks and Err.
func (s *FakeHost) SelfTest(context.Context) ([]console.Check, error) { return s.Checks, s.Err }

// Ask records the address and returns ProbeResult and Err.
func (s *FakeHost) Ask(_ context.Context, address string) (console.Check, error) {
	s.Probed = address
	return s.ProbeResult, s.Err
}

// Settings returns Values.
func (s *FakeHost) Settings(context.Context) (console.Values, error) { return s.Values, nil }

// Change records c in Applied and returns Reply and Err.
func (s *FakeHost) Change(_ context.Context, c console.Change) (string, error) {
	s.Applied = append(s.Applied, c)
	return s.Reply, s.Err
}

// ChangeOffsite calls OnChangeOffsite.
func (s *FakeHost) ChangeOffsite(_ context.Context, c admin.OffsiteChange) error {
	return s.OnChangeOffsite(c)
}

// Log returns LogLines.
func (s *FakeHost) Log(context.Context) ([]console.LogLine, error) { return s.LogLines, nil }

// DefaultSettings are the settings of a typical new installation.
var DefaultSettings = console.Values{
	Name:   console.Value[string]{Value: "shelf", Origin: console.OriginFile},
	Port:   console.Value[int]{Value: 2451, Origin: console.OriginDefault},
	Open:   console.Value[bool]{Origin: console.OriginDefault},
	Share:  console.Value[bool]{Origin: console.OriginDefault},
	Folder: console.Value[string]{Value: "/data", Origin: console.OriginFlag},

	Interfaces: console.Value[[]string]{Origin: console.OriginDefault},
	Advertise:  console.Value[[]string]{Origin: console.OriginDefault},

	Desktop: console.Desktop{
		Login:    console.Value[bool]{Origin: console.OriginDefault},
		Tray:     console.Value[bool]{Origin: console.OriginDefault},
		Theme:    console.Value[console.Theme]{Value: console.ThemeSystem, Origin: console.OriginDefault},
		LogLevel: console.Value[slog.Level]{Origin: console.OriginDefault},
	},
}

// FakeVerify overrides a console's Verify method.
type FakeVerify struct {
	admin.Owner
	Func func(ctx context.Context, stream console.StreamRef, progress func(done, total uint64)) (console.Verification, error)
}

// Verify calls Func.
func (v FakeVerify) Verify(ctx context.Context, stream console.StreamRef, progress func(done, total uint64)) (console.Verification, error) {
	return v.Func(ctx, stream, progress)
}

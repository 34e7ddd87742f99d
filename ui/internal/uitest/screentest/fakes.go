package screentest

import (
	"context"
	"log/slog"

	"hearth/relay/admin"
)

// FakeHost implements the network and settings methods of an [admin.Owner] with preset values.
type FakeHost struct {
	Network     admin.Neighbourhood
	Checks      []admin.Check
	Values      admin.Values
	Applied     []admin.Change
	LogLines    []admin.LogLine
	Reply       string
	Probed      string
	ProbeResult admin.Check
	Err         error

	OnChange        func(admin.Change) error // may be nil
	OnChangeOffsite func(admin.OffsiteChange) error
}

// Neighbourhood returns Network and Err.
func (s *FakeHost) Neighbourhood(context.Context) (admin.Neighbourhood, error) {
	return s.Network, s.Err
}

// SelfTest returns Checks and Err.
func (s *FakeHost) SelfTest(context.Context) ([]admin.Check, error) { return s.Checks, s.Err }

// Ask records the address and returns ProbeResult and Err.
func (s *FakeHost) Ask(_ context.Context, address string) (admin.Check, error) {
	s.Probed = address
	return s.ProbeResult, s.Err
}

// Settings returns Values.
func (s *FakeHost) Settings(context.Context) (admin.Values, error) { return s.Values, nil }

// Change records c in Applied and returns Reply, and Err or the error of OnChange.
func (s *FakeHost) Change(_ context.Context, c admin.Change) (string, error) {
	s.Applied = append(s.Applied, c)
	if s.OnChange != nil {
		return s.Reply, s.OnChange(c)
	}
	return s.Reply, s.Err
}

// ChangeOffsite calls OnChangeOffsite.
func (s *FakeHost) ChangeOffsite(_ context.Context, c admin.OffsiteChange) error {
	return s.OnChangeOffsite(c)
}

// Log returns LogLines.
func (s *FakeHost) Log(context.Context) ([]admin.LogLine, error) { return s.LogLines, nil }

// DefaultSettings are the settings of a typical new installation.
var DefaultSettings = admin.Values{
	Name:   admin.Value[string]{Value: "shelf", Origin: admin.OriginFile},
	Port:   admin.Value[int]{Value: 2451, Origin: admin.OriginDefault},
	Open:   admin.Value[bool]{Origin: admin.OriginDefault},
	Share:  admin.Value[bool]{Origin: admin.OriginDefault},
	Folder: admin.Value[string]{Value: "/data", Origin: admin.OriginFlag},

	Interfaces: admin.Value[[]string]{Origin: admin.OriginDefault},
	Advertise:  admin.Value[[]string]{Origin: admin.OriginDefault},

	Login:    admin.Value[bool]{Origin: admin.OriginDefault},
	Tray:     admin.Value[bool]{Origin: admin.OriginDefault},
	Theme:    admin.Value[admin.Theme]{Value: admin.ThemeSystem, Origin: admin.OriginDefault},
	LogLevel: admin.Value[slog.Level]{Origin: admin.OriginDefault},
}

// FakeVerify overrides the Verify method of an [admin.Owner].
type FakeVerify struct {
	admin.Owner
	Func func(ctx context.Context, stream admin.StreamRef, progress func(done, total uint64)) (admin.Verification, error)
}

// Verify calls Func.
func (v FakeVerify) Verify(ctx context.Context, stream admin.StreamRef, progress func(done, total uint64)) (admin.Verification, error) {
	return v.Func(ctx, stream, progress)
}

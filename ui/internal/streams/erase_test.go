package streams

import (
	"context"
	"errors"
	"slices"
	"testing"

	"hearth/relay/admin"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/widgets"
)

// recordingEraser records the steps of an erasure. Package desktop tests the real one.
type recordingEraser struct {
	command string
	err     error
	steps   []string
}

func (e *recordingEraser) EraseStream(_ context.Context, stream admin.StreamRef) error {
	e.steps = append(e.steps, "erase "+stream.Name)
	return e.err
}

func (e *recordingEraser) EraseCommand(admin.StreamRef) (string, error) { return e.command, nil }

func (e *recordingEraser) open(s *fixture, stream string) {
	EraseDialog{
		Env: s.Env, Window: widgets.WindowOf(s.View.body), Eraser: e,
		OnStart:   func() { e.steps = append(e.steps, "start") },
		OnFinish:  func() { e.steps = append(e.steps, "finish") },
		Restarted: func() *shell.Env { return s.Env },
	}.Open(s.Env.Owner, admin.StreamRef{Space: "default", Name: stream})
	s.Drain()
}

func TestEraseDialog(t *testing.T) {
	for _, failure := range []error{nil, errors.New("the disk is full")} {
		s := newFixture(t)
		s.Write("diary", "one", "two")
		e := &recordingEraser{err: failure}
		e.open(s, "diary")
		uitest.WantText(t, s.Dialog(), "This deletes 6 B for good")

		name := uitest.FindAll[*widgets.Entry](s.Dialog())[0]
		for _, typed := range []string{"", "diary", "diar", "diary"} {
			name.SetText(typed)
			if disabled := uitest.FindButton(t, s.Dialog(), "Erase and restart").Disabled(); disabled == (typed == "diary") {
				t.Errorf("after typing %q, disabled = %v", typed, disabled)
			}
		}
		s.TapDialog("Erase and restart")

		if want := []string{"start", "erase diary", "finish"}; !slices.Equal(e.steps, want) {
			t.Errorf("steps = %q, want %q", e.steps, want)
		}
		if failure != nil {
			uitest.WantText(t, s.Dialog(), "disk is full")
			uitest.WantNoText(t, s.Dialog(), "Release")
		} else {
			uitest.WantText(t, s.Dialog(), "is erased")
		}
	}
}

func TestEraseDialogOfService(t *testing.T) {
	s := newFixture(t)
	s.Write("diary", "one")
	(&recordingEraser{command: "hearth erase diary"}).open(s, "diary")
	uitest.WantText(t, s.Dialog(), "hearth erase diary", "Copy command")
	uitest.WantNoText(t, s.Dialog(), "Erase and restart")
}

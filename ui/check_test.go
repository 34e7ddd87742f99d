package ui

import (
	"context"
	"errors"
	"testing"
	"time"

	"fyne.io/fyne/v2/test"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/console"
)

func TestVerifyAll(t *testing.T) {
	s := openOverview(t)
	s.write("notes", "one", "two")
	s.write("tasks", "three")
	s.reload()
	v := s.window.overview
	wantText(t, v.content(), "Verified", "not yet")
	test.Tap(findButton(t, v.content(), "Verify all"))
	if !v.verify.button.Disabled() {
		t.Error("button is enabled during verification")
	}
	wantText(t, v.content(), "Verifying…", "Cancel")
	s.drain()
	s.reload()
	wantText(t, v.content(), "Verified 3 entries in 2 streams. No errors found.", "just now")
	wantNoText(t, v.content(), "Cancel")
	if v.verify.button.Disabled() {
		t.Error("button is disabled after verification")
	}
	s.now = s.now.Add(2*time.Hour + time.Minute)
	v.refreshTimes()
	wantText(t, v.content(), "2 h ago")
}

// fakeVerify overrides a console's Verify method.
type fakeVerify struct {
	console.Console
	verify func(ctx context.Context, stream console.StreamRef, progress func(done, total uint64)) (console.Verification, error)
}

func (v fakeVerify) Verify(ctx context.Context, stream console.StreamRef, progress func(done, total uint64)) (console.Verification, error) {
	return v.verify(ctx, stream, progress)
}

// Progress is shown, and the result of a cancelled verification is dropped.
func TestVerifyCancelled(t *testing.T) {
	s := openOverview(t)
	c := s.window.overview.verify
	ended := false
	c.progressTask.env.console = fakeVerify{c.progressTask.env.console, func(ctx context.Context, _ console.StreamRef, progress func(done, total uint64)) (console.Verification, error) {
		progress(25_000_000, 100_000_000)
		s.drain() // display the progress
		wantText(t, s.window.overview.content(), "Verifying… 25 MB of 100 MB")
		if c.bar.Value != 0.25 {
			t.Errorf("progress = %v, want 0.25", c.bar.Value)
		}
		test.Tap(findButton(t, s.window.overview.content(), "Cancel"))
		<-ctx.Done()
		ended = true
		return console.Verification{}, ctx.Err()
	}}
	test.Tap(c.button)
	s.drain()
	if !ended || c.button.Disabled() {
		t.Error("verification was not cancelled")
	}
	wantText(t, s.window.overview.content(), "Verification cancelled.")
}

// Selecting another stream clears the result.
func TestVerifyStream(t *testing.T) {
	s := newFixture(t)
	s.write("notes", "one", "two")
	s.write("tasks", "three")
	s.reload()
	s.window.streams.open(console.StreamRef{Space: "default", Name: "notes"})
	s.reload()
	d := s.window.streams.detail
	test.Tap(findButton(t, d.content, "Verify"))
	s.drain()
	wantText(t, d.content, "Verified 2 entries. No errors found.")
	s.window.streams.open(console.StreamRef{Space: "default", Name: "tasks"})
	s.reload()
	wantNoText(t, d.content, "Sound:")

	s.window.env.console = fakeVerify{s.window.env.console, func(context.Context, console.StreamRef, func(done, total uint64)) (console.Verification, error) {
		return console.Verification{}, errors.New("the disk is gone")
	}}
	test.Tap(d.verify.button)
	s.drain()
	wantText(t, d.content, "Cannot verify: the disk is gone.")
}

func TestVerifySummary(t *testing.T) {
	notes := console.StreamRef{Space: "default", Name: "notes"}
	damage := []console.Damage{{StreamRef: notes, Position: 7, Reason: "link mismatch"}}
	for want, test := range map[string]struct {
		v    console.Verification
		only console.StreamRef
	}{
		"Corrupt at position 7: link mismatch.": {console.Verification{Damaged: damage}, notes},
		"1 stream is corrupt and marked in the stream list. Nothing was changed. Copy the data folder, then restore a backup.": {
			v: console.Verification{Damaged: damage},
		},
		"The index is wrong. Nothing was changed. Copy the data folder, then restore a backup.": {
			v: console.Verification{Faults: []string{"The index is wrong."}},
		},
	} {
		if text, color := verifySummary(test.v, test.only); text != want || color != theme.ColorNameError {
			t.Errorf("verifySummary = %q", text)
		}
	}
}

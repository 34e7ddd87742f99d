package tray

import (
	"strings"
	"testing"
	"unicode/utf16"
	"unicode/utf8"

	"fyne.io/fyne/v2/test"

	"hearth/relay/admin"
)

func TestTooltipFollowsIcon(t *testing.T) {
	test.NewTempApp(t)
	tr := New(new(fakeTray), Actions{}, false)
	var got string
	tr.setTooltip = func(text string) { got = text }

	for _, step := range []struct {
		change func()
		want   string
	}{
		{tr.ShowUnreachable, "Hearth: needs attention"},
		{func() { tr.Update(admin.Overview{Name: "Shelf"}, false) }, "Hearth\nShelf: this computer only"},
		{func() { tr.UpdateIssues([]string{"a"}, true, false) }, "Hearth\nShelf: needs attention"},
		{func() { tr.UpdateFolders(Folders{Summary: "Folders: paused"}) }, "Hearth\nShelf: needs attention\nFolders: paused"},
		{tr.Reapply, "Hearth\nShelf: needs attention\nFolders: paused"},
	} {
		got = ""
		step.change()
		if got != step.want {
			t.Errorf("tooltip = %q, want %q", got, step.want)
		}
	}
}

func TestTooltipWithUntrustedName(t *testing.T) {
	const summary = "Folders: large files wait for the home network"
	for _, part := range []string{"a", "🔥", "\x00", "a\n", "\u202e", "\xff", "<b>"} {
		s := trayState{name: strings.Repeat(part, 200), status: statusShared, folders: Folders{Summary: summary}}
		got := s.tooltip()
		if n := len(utf16.Encode([]rune(got))); n > maxTooltipLen || !strings.HasSuffix(got, "…: shared on this network\n"+summary) {
			t.Errorf("%q: got %d units: %q", part, n, got)
		}
		if !utf8.ValidString(got) || strings.ContainsAny(got, "\x00\u202e<") || strings.Count(got, "\n") != 2 {
			t.Errorf("%q: got the unsafe text %q", part, got)
		}
	}
}

func TestTooltipKeepsAmpersands(t *testing.T) {
	for goos, want := range map[string]string{"windows": "R＆D ＆＆", "linux": "R&D &&"} {
		if got := keepAmpersands(goos, "R&D &&"); got != want {
			t.Errorf("%s: got %q, want %q", goos, got, want)
		}
	}
}

package backups

import (
	"os"
	"path/filepath"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"

	"hearth/relay/backup"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

// A relay with the identity of another, but without its database, takes its folder over and keeps
// the earlier backup until the owner deletes it.
func TestOtherBackups(t *testing.T) {
	plan := backup.Plan{Folder: t.TempDir(), Keep: 1}
	backUp := func(s *screentest.Fixture[*Screen]) {
		t.Helper()
		if err := s.Relay.PlanBackups(plan, true); err != nil {
			t.Fatal(err)
		}
		s.Reload()
		test.Tap(uitest.FindButton(t, s.View.MainAction(), "Back up now"))
		s.Drain()
		s.Reload()
	}

	old, _ := openBackups(t)
	identity, err := os.ReadFile(filepath.Join(filepath.Dir(old.View.state.home.Folder), "identity.pem"))
	if err != nil {
		t.Fatal(err)
	}
	backUp(old)
	good := old.View.state.home.Kept[0].Name

	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "identity.pem"), identity, 0o600); err != nil {
		t.Fatal(err)
	}
	h := screentest.NewIn(t, dir)
	var chosen string
	h.Env.Restore = func(path string) { chosen = path }
	s := screentest.Open(h, New(h.Env, h.Frame))
	backUp(s)
	uitest.WantText(t, s.View.content, "Another copy of this relay owns", "It is not listed or counted")
	uitest.WantNoText(t, s.View.content, "Delete…")

	uitest.TapText(t, s.View.content, "Take over…")
	s.TapDialog("Take over")
	backUp(s)
	uitest.WantNoText(t, s.View.content, "nother copy")
	uitest.WantText(t, s.View.others.content, "data that this relay lacks", "1 backup")
	s.View.list.rows.TypedKey(&fyne.KeyEvent{Name: fyne.KeyEnd})
	uitest.WantText(t, s.View.list.content, "Has data that this relay lacks.", good)
	uitest.TapText(t, s.View.content, "Restore…")
	if _, err := os.Stat(chosen); err != nil || filepath.Base(chosen) != good {
		t.Errorf("Restore… opens %q: %v", chosen, err)
	}

	uitest.TapText(t, s.View.others.content, "Delete…")
	uitest.WantText(t, s.Dialog(), "Delete 1 backup?", "last copy")
	s.TapDialog("Delete")
	s.Reload()
	uitest.WantNoText(t, s.View.content, "data that this relay lacks")
	if _, err := os.Stat(chosen); err == nil || len(s.View.state.home.Kept) != 1 {
		t.Errorf("the file is still there, or the current backup is not: %+v", s.View.state)
	}
}

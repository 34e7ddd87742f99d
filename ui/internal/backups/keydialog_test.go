package backups

import (
	"bytes"
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"filippo.io/age"
	"fyne.io/fyne/v2"

	"hearth/relay/console"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/widgets"
)

func TestCreateKey(t *testing.T) {
	s, v := openBackups(t)
	path := filepath.Join(t.TempDir(), "recovery.txt")
	save := func() {
		uitest.TapText(t, v.content, "Create key…")
		s.TapDialog("Save recovery file…")
		s.Submit(path)
	}
	save()
	s.TapDialog("Done")
	save() // a second key must not destroy the first
	uitest.WantText(t, s.Dialog(), "choose another name")

	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	keys, err := age.ParseIdentities(bytes.NewReader(data))
	if err != nil {
		t.Fatal(err)
	}
	wantChanges(t, s.Harness, console.BackupChange{BackupRecipient: new(keys[0].(*age.X25519Identity).Recipient().String())})
	if info, err := os.Stat(path); err != nil || runtime.GOOS != "windows" && info.Mode().Perm() != 0o600 {
		t.Errorf("got %v, %v; want mode 0600", info, err)
	}
}

func TestUnsavedKeyIsNotUsed(t *testing.T) {
	s, v := openBackups(t)
	uitest.TapText(t, v.content, "Create key…")
	s.TapDialog("Save recovery file…")
	s.TapDialog("Cancel")

	s.TapDialog("Save recovery file…")
	stick, field := t.TempDir(), s.Canvas.Focused().(*widgets.Entry)
	field.SetText(filepath.Join(stick, "recovery.txt"))
	field.TypedKey(&fyne.KeyEvent{Name: fyne.KeyReturn})
	if err := os.Remove(stick); err != nil {
		t.Fatal(err)
	}
	s.Drain()
	uitest.WantText(t, s.Dialog(), "Cannot save the recovery file")
	wantChanges(t, s.Harness)
}

func TestExistingKeyAndTurnOff(t *testing.T) {
	s, v := openBackups(t)
	uitest.TapText(t, v.content, "Create key…")
	s.TapDialog("Use an existing key…")
	s.Submit(" age1sample ")
	s.TapDialog("Done")
	s.Values.BackupRecipient.Value = "age1sample"
	s.Reload()
	uitest.WantText(t, v.content, "On, key sample")
	uitest.TapText(t, v.content, "Turn off…")
	s.TapDialog("Turn off")
	wantChanges(t, s.Harness, console.BackupChange{BackupRecipient: new("age1sample")}, console.BackupChange{BackupRecipient: new("")})
}

func TestSuggestedNameSurvivesSpaceKey(t *testing.T) {
	s, v := openBackups(t)
	uitest.TapText(t, v.content, "Create key…")
	s.Canvas.Focused().TypedKey(&fyne.KeyEvent{Name: fyne.KeySpace})
	s.Canvas.Focused().TypedRune(' ')
	uitest.WantText(t, s.Dialog(), "hearth-recovery-")
}

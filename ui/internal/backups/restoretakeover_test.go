package backups

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
	"hearth/ui/internal/widgets"
)

// restoredOwner has read the owner of its bucket by the third call of Offsite.
type restoredOwner struct {
	admin.Owner
	foreign          bool
	others           []string // more foreign places
	calls, takeovers int
	err              error
}

func (o *restoredOwner) Offsite(context.Context) (admin.Offsite, error) {
	state := admin.Offsite{Bucket: sampleBucket}
	o.calls++
	if o.calls >= 3 {
		state.Backups.Kept = []admin.Backup{{Name: "a"}}
	}
	if o.calls >= 3 && o.foreign {
		state.Foreign = append([]string{sampleBucket.URL}, o.others...)
	}
	return state, nil
}

func (o *restoredOwner) TakeOver(context.Context, admin.Takeover) ([]string, error) {
	o.takeovers++
	return nil, o.err
}

func TestOfferTakeover(t *testing.T) {
	h := screentest.New(t)
	h.Values.BackupFolder.Origin = admin.OriginDefault
	relay := h.Env.Owner
	for _, c := range []struct {
		foreign   bool
		err       error
		buttons   []string
		takeovers int
	}{
		{foreign: false},
		{foreign: true, buttons: []string{"Not now"}},
		{foreign: true, buttons: []string{"Take over"}, takeovers: 1},
		{foreign: true, err: errors.New("denied"), buttons: []string{"Take over", "Take over", "Not now"}, takeovers: 2},
	} {
		owner, continued := &restoredOwner{Owner: relay, foreign: c.foreign, err: c.err}, 0
		h.Env.Owner = owner
		OfferTakeover(h.Env, h.Frame, &Restored{}, func() { continued++ })
		h.Drain()
		for i, button := range c.buttons {
			uitest.WantText(t, h.Dialog(), "still owns "+sampleBucket.URL, "If the earlier relay still runs")
			if i > 0 {
				uitest.WantText(t, h.Dialog(), "Denied.")
			}
			h.TapDialog(button)
		}
		if continued != 1 || owner.takeovers != c.takeovers || h.Dialog() != nil {
			t.Errorf("%+v: continued %d times after %d takeovers", c, continued, owner.takeovers)
		}
	}
}

func TestTakeoverStartsAtLogin(t *testing.T) {
	const label = "Start Hearth when I log in"
	for _, c := range []struct {
		on, untick bool
		button     string
		changes    int
	}{
		{button: "Take over", changes: 1},
		{button: "Take over", untick: true},
		{button: "Take over", on: true},
		{button: "Not now"},
	} {
		h := screentest.New(t)
		h.Values.BackupFolder.Origin = admin.OriginDefault
		h.Values.Login.Value = c.on
		h.Env.Owner = &restoredOwner{Owner: h.Env.Owner, foreign: true}
		OfferTakeover(h.Env, h.Frame, &Restored{}, func() {})
		h.Drain()
		if c.on {
			uitest.WantNoText(t, h.Dialog(), label)
		}
		if c.untick {
			uitest.FindAll[*widgets.Check](h.Dialog())[0].SetChecked(false)
		}

		h.TapDialog(c.button)
		if len(h.Applied) != c.changes || c.changes > 0 && !*h.Applied[0].Login {
			t.Errorf("%+v: changes = %+v", c, h.Applied)
		}
	}
}

func TestTakeoverExplainsBlobStore(t *testing.T) {
	for place, blocked := range map[string]bool{"s3://content/blobs": true, "/mnt/nas": false} {
		h := screentest.New(t)
		h.Values.BackupFolder.Origin = admin.OriginDefault
		h.Env.Owner = &restoredOwner{Owner: h.Env.Owner, foreign: true, others: []string{place}}
		OfferTakeover(h.Env, h.Frame, &Restored{}, func() {})
		h.Drain()

		uitest.WantText(t, h.Dialog(), place)
		if blocked {
			uitest.WantText(t, h.Dialog(), "files cannot be downloaded", "Get files…")
		} else {
			uitest.WantNoText(t, h.Dialog(), "files cannot be downloaded")
		}
	}
}

// newBackupFolder returns a folder that has the marker of a backup folder.
func newBackupFolder(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "hearth-backups.json"), []byte("{}"), 0o600); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestFindMove(t *testing.T) {
	source := newBackupFolder(t)
	file := filepath.Join(source, "a.backup")
	saved := func(path string) admin.Value[string] {
		return admin.Value[string]{Value: path, Origin: admin.OriginFile}
	}
	gone := filepath.Join(t.TempDir(), "gone")

	for name, c := range map[string]struct {
		saved    admin.Value[string]
		restored Restored
		want     string
	}{
		"other path":        {saved(gone), Restored{File: file, NewRelay: true}, source},
		"empty mount point": {saved(t.TempDir()), Restored{File: file, NewRelay: true}, source},
		"same path":         {saved(source), Restored{File: file, NewRelay: true}, ""},
		"copy of a folder":  {saved(newBackupFolder(t)), Restored{File: file, NewRelay: true}, ""},
		"single file":       {saved(gone), Restored{File: filepath.Join(t.TempDir(), "a.backup"), NewRelay: true}, ""},
		"bucket":            {saved(gone), Restored{NewRelay: true}, ""},
		"relay with data":   {saved(gone), Restored{File: file}, ""},
		"no saved folder":   {admin.Value[string]{Value: gone, Origin: admin.OriginDefault}, Restored{File: file, NewRelay: true}, ""},
	} {
		if got := findMove(c.saved, &c.restored); got.to != c.want {
			t.Errorf("%s: got %+v, want a move to %q", name, got, c.want)
		}
	}
}

func TestTakeoverSavesMovedFolder(t *testing.T) {
	source := newBackupFolder(t)
	for button, want := range map[string]int{"Take over": 1, "Not now": 0} {
		h := screentest.New(t)
		h.Values.BackupFolder = admin.Value[string]{Value: "/mnt/gone", Origin: admin.OriginFile}
		h.Values.Login.Value = true
		owner := &restoredOwner{Owner: h.Env.Owner}
		h.Env.Owner = owner
		OfferTakeover(h.Env, h.Frame, &Restored{File: filepath.Join(source, "a.backup"), NewRelay: true}, func() {})
		h.Drain()
		uitest.WantText(t, h.Dialog(), "still owns "+source, "/mnt/gone is not available")

		h.TapDialog(button)
		if owner.takeovers != want || len(h.Applied) != want || want > 0 && *h.Applied[0].BackupFolder != source {
			t.Errorf("%s: %d takeovers after the changes %+v", button, owner.takeovers, h.Applied)
		}
	}
}

func TestLaterTakeoverStartsAtLogin(t *testing.T) {
	for name, c := range map[string]struct {
		prepare         func(*screentest.Harness)
		offered, untick bool
	}{
		"window":     {prepare: func(h *screentest.Harness) { h.Env.Restorer = fakeRestorer{} }, offered: true},
		"unticked":   {prepare: func(*screentest.Harness) {}, offered: true, untick: true},
		"already on": {prepare: func(h *screentest.Harness) { h.Values.Login.Value = true }},
		"service":    {prepare: func(h *screentest.Harness) { h.Env.Restorer = fakeRestorer{service: true} }},
		"linked":     {prepare: func(h *screentest.Harness) { h.Env.Link = struct{ computer.Link }{} }},
	} {
		t.Run(name, func(t *testing.T) {
			s, v := openBackups(t)
			owner := &restoredOwner{Owner: s.Env.Owner, foreign: true, calls: 3}
			s.Env.Owner = owner
			c.prepare(s.Harness)
			s.Reload()

			uitest.TapText(t, v.content, "Take over…")
			if offered := strings.Contains(uitest.VisibleText(s.Dialog()), "Start Hearth when I log in"); offered != c.offered {
				t.Fatalf("offered = %t", offered)
			}
			if c.untick {
				uitest.FindAll[*widgets.Check](s.Dialog())[0].SetChecked(false)
			}

			s.TapDialog("Take over")
			turnedOn := len(s.Applied) == 1 && *s.Applied[0].Login
			if owner.takeovers != 1 || turnedOn != (c.offered && !c.untick) {
				t.Errorf("%d takeovers after the changes %+v", owner.takeovers, s.Applied)
			}
		})
	}
}

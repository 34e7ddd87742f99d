package folders

import (
	"errors"
	"slices"
	"testing"

	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
	"hearth/ui/internal/widgets"
)

const loginLabel = "Start Hearth when I log in"

func TestFirstFolderStartsAtLogin(t *testing.T) {
	useHome(t, "Documents/a")
	h := screentest.New(t)
	h.Values = screentest.DefaultSettings
	h.Env.Folders = new(screentest.FakeFolders)
	s := screentest.Open(h, New(h.Env, h.Frame))

	s.View.openAddDialog()
	uitest.FindAll[*widgets.Clickable](s.Dialog())[0].Tapped(nil)
	s.Drain()
	s.Submit("secret")
	if len(h.Applied) > 0 {
		t.Fatal("the setting changed without a folder")
	}

	for _, e := range uitest.FindAll[*widgets.Entry](s.Dialog()) {
		e.SetText("secret")
	}
	s.TapDialog("Add")
	if len(h.Applied) != 1 || !*h.Applied[0].Login {
		t.Errorf("got changes %+v, want start at login", h.Applied)
	}
}

func TestJoinOffersLogin(t *testing.T) {
	for name, test := range map[string]struct {
		prepare func(fixture, *screentest.Linked)
		offered bool
		untick  bool
	}{
		"first folder":  {prepare: func(fixture, *screentest.Linked) {}, offered: true},
		"unticked":      {prepare: func(fixture, *screentest.Linked) {}, offered: true, untick: true},
		"failure":       {prepare: func(_ fixture, l *screentest.Linked) { l.Err = errors.New("the disk is read-only") }, offered: true},
		"second folder": {prepare: func(s fixture, _ *screentest.Linked) { s.fake.Folders = []computer.Folder{{Dir: "/notes"}} }},
		"already on": {prepare: func(_ fixture, l *screentest.Linked) {
			l.Settings.Login = admin.Value[bool]{Value: true, Origin: admin.OriginFile}
		}},
		"on for another data folder": {prepare: func(_ fixture, l *screentest.Linked) { l.Settings.Login.Origin = admin.OriginFile }},
	} {
		t.Run(name, func(t *testing.T) {
			useHome(t)
			s := open(t)
			l := s.Link(false)
			test.prepare(s, l)

			s.View.openJoinDialog(computer.RelayFolder{Name: "Photos", Stream: "photos"}, "")
			s.Drain()
			checks := uitest.FindAll[*widgets.Check](s.Dialog())
			if offered := slices.ContainsFunc(checks, isLogin); offered != test.offered {
				t.Fatalf("offered: %t", offered)
			}
			if test.untick {
				checks[0].SetChecked(false)
			}

			s.TapDialog("Join")
			if set := slices.Contains(l.Calls, "login true"); set != (test.offered && !test.untick) || len(s.fake.Calls) != 1 {
				t.Errorf("got calls %q and %+v", l.Calls, s.fake.Calls)
			}
			if l.Err != nil {
				uitest.WantText(t, s.Dialog(), "The folder syncs, but", "read-only")
			}
		})
	}
}

func isLogin(c *widgets.Check) bool { return c.Text == loginLabel && c.Checked }

func TestJoinExplainsANumber(t *testing.T) {
	useHome(t, "Documents/a")
	s := open(t)
	s.View.openJoinDialog(computer.RelayFolder{Name: "Documents", Stream: "documents"}, "")
	s.Drain()
	uitest.WantText(t, s.Dialog(), "Documents 2", "Documents is not empty")

	s.TapDialog("Merge instead")
	uitest.WantNoText(t, s.Dialog(), "Documents 2")
	uitest.WantText(t, s.Dialog(), "Its contents are merged")
}

// The takeover also offers start at login, but the owner can postpone it.
func TestJoinAfterRestoreStartsAtLogin(t *testing.T) {
	s, r, _ := openRestored(t, "photos")
	r.FakeFolders.Folders = nil
	s.Values = screentest.DefaultSettings
	s.View.JoinRestored("recovery.txt", backupFolders("photos"))
	s.Drain()
	uitest.WantText(t, s.Dialog(), loginLabel)

	s.TapDialog("Join")
	if len(s.Applied) != 1 || !*s.Applied[0].Login {
		t.Errorf("got changes %+v, want start at login", s.Applied)
	}
}

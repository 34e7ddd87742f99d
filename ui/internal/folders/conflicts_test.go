package folders

import (
	"errors"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"fyne.io/fyne/v2"

	"hearth/relay/admin/computer"
	"hearth/ui/internal/uitest"
)

// conflictsOf returns the conflicts of a.md, whose original is from the first computer.
func conflictsOf(computers ...string) (list []computer.Conflict) {
	at := time.Date(2020, 3, 14, 9, 26, 0, 0, time.Local)
	for _, name := range computers[1:] {
		list = append(list, computer.Conflict{
			Original: computer.FileVersion{Path: "a.md", Computer: computers[0], Time: at, Size: 2000},
			Copy:     computer.FileVersion{Path: name + ".md", Computer: name, Time: at.Add(time.Hour), Size: 3000},
		})
	}
	return list
}

func TestKeepVersion(t *testing.T) {
	for label, want := range map[string][]any{
		"Keep desktop's": {"resolve laptop.md false", "resolve nas.md false"},
		"Keep laptop's":  {"resolve nas.md false", "resolve laptop.md true"},
		"Keep nas's":     {"resolve laptop.md false", "resolve nas.md true"},
	} {
		s, m := openManaged(t, computer.Folder{Dir: "/notes"})
		m.Folders[0].Conflicts = conflictsOf("desktop", "laptop", "nas")
		s.Reload()
		uitest.WantText(t, s.View.content, "Current · 2.0 kB · 2020-03-14 09:26, desktop Keep desktop's Open Conflict copy · 3.0 kB · 2020-03-14 10:26, laptop Keep laptop's Open")
		s.tap(label)
		s.wantCalls(want...)
	}
}

func TestKeepVersionStopsAtARefusal(t *testing.T) {
	s, m := openManaged(t, computer.Folder{Dir: "/notes"})
	m.Folders[0].Conflicts = conflictsOf("desktop", "laptop", "nas")
	s.Reload()

	s.fake.Err = errors.New("nas.md has content that is not in the history")
	s.tap("Keep laptop's")
	s.wantCalls("resolve nas.md false")
	uitest.WantText(t, s.Dialog(), "not in the history")
}

func TestKeepLabels(t *testing.T) {
	const plain = "Keep this version"
	long := strings.Repeat("W", 40)
	for _, test := range []struct{ computers, want []string }{
		{[]string{"pc", "PC", "nas"}, []string{plain, plain, "Keep nas's"}},
		{[]string{"", "nas"}, []string{plain, "Keep nas's"}},
		{[]string{long + "1" + long, long + "2" + long}, []string{plain, plain}},
		{[]string{long + "1", long + "2"}, []string{"Keep WWWWWWWWWW…WWWWWWWWW1's", "Keep WWWWWWWWWW…WWWWWWWWW2's"}},
	} {
		s, m := openManaged(t, computer.Folder{Dir: "/notes"})
		m.Folders[0].Conflicts = conflictsOf(test.computers...)
		s.Reload()

		got := slices.DeleteFunc(strings.Split(uitest.VisibleText(s.View.content), "\n"), func(line string) bool { return !strings.HasPrefix(line, "Keep ") })
		if !slices.Equal(got, test.want) {
			t.Errorf("%q: got %q, want %q", test.computers, got, test.want)
		}
		if size := s.Frame.Content().MinSize(); size.Width > 800 {
			t.Errorf("%q: the screen needs %v", test.computers, size)
		}
	}
}

func TestConflictWithoutOriginalFile(t *testing.T) {
	s, m := openManaged(t, computer.Folder{Dir: "/notes"})
	c := conflictsOf("desktop", "laptop")[0]
	c.Original.Deleted = true
	m.Folders[0].Conflicts = []computer.Conflict{c}
	s.Reload()
	uitest.WantText(t, s.View.content, "Deleted Keep it deleted Conflict copy · 3.0 kB", "Keep laptop's")

	c.IsDir = true
	m.Folders[0].Conflicts = []computer.Conflict{c}
	s.Reload()
	uitest.WantNoText(t, s.View.content, "Keep laptop's")
	s.tap("Keep the folder")
	s.wantCalls("resolve laptop.md false")
}

// urlRecorder is an app that opens nothing.
type urlRecorder struct {
	fyne.App
	names []string
}

func (a *urlRecorder) OpenURL(u *url.URL) error {
	a.names = append(a.names, filepath.Base(u.Path))
	return nil
}

func TestOpenVersion(t *testing.T) {
	s, _ := openManaged(t, computer.Folder{Dir: "/notes"})
	app := &urlRecorder{App: fyne.CurrentApp()}
	fyne.SetCurrentApp(app)
	defer fyne.SetCurrentApp(app.App)

	versions := []computer.FileVersion{{Path: "a.md"}, {Path: "copy.md"}, {Path: "bin/run.sh"}}
	for n := range versions {
		uitest.TapText(t, s.View.versionRow("/notes", versions, n, false), "Open")
		s.Drain()
	}
	if want := []string{"a.md", "copy.md", "bin"}; !slices.Equal(app.names, want) {
		t.Errorf("opened %q, want %q", app.names, want)
	}
}

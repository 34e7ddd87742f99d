package widgets

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"

	"hearth/ui/internal/uitest"
)

func newFileFixture(t *testing.T) (w fyne.Window, dir string) {
	t.Helper()
	dir = t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, "sub"), 0o700); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"a b.txt", "c.bin"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("old"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return uitest.NewWindow(t), dir
}

func press(w fyne.Window, keys ...fyne.KeyName) {
	for _, key := range keys {
		w.Canvas().Focused().TypedKey(&fyne.KeyEvent{Name: key})
	}
}

func TestTypedPaths(t *testing.T) {
	w, dir := newFileFixture(t)
	t.Setenv("HOME", dir)
	t.Setenv("USERPROFILE", dir)
	for _, c := range []struct {
		action               fileAction
		typed, want, message string
	}{
		{openFile, ` "` + filepath.Join(dir, "a b.txt") + `" `, "a b.txt", ""},
		{openFile, "~/c.bin", "c.bin", ""},
		{openFile, "none", "", "“none” does not exist"},
		{openFile, "sub", "", ""},
		{saveFile, "sub/new", "sub/new", ""},
		{saveFile, "none/new", "", "does not exist"},
		{saveFile, strings.Repeat("x", 300), "", "Cannot use this path"},
		{chooseFolder, "sub", "sub", ""},
		{chooseFolder, "new", "new", ""},
		{chooseFolder, "c.bin", "", "is not a folder"},
	} {
		var got, want string
		FileDialog{Path: dir}.show(w, c.action, func(path string) { got = path })
		w.Canvas().Focused().(*Entry).SetText(c.typed)
		press(w, fyne.KeyReturn)
		if c.want == "" {
			uitest.WantText(t, w.Canvas().Overlays().Top(), c.message)
			CloseTopDialog(w.Canvas())
		} else {
			want = filepath.Join(dir, c.want)
		}
		if got != want || w.Canvas().Overlays().Top() != nil {
			t.Fatalf("%s %q: got %q, want %q and a closed dialog", c.action, c.typed, got, want)
		}
	}
}

func TestSaveAddsExtension(t *testing.T) {
	w, dir := newFileFixture(t)
	for typed, want := range map[string]string{"new": "new.txt", "c.bin": "c.bin.txt", "new.TXT": "new.TXT"} {
		var got string
		FileDialog{Path: filepath.Join(dir, typed), Extensions: []string{".txt"}}.Save(w, func(path string) { got = path })
		press(w, fyne.KeyReturn)
		if got != filepath.Join(dir, want) {
			t.Errorf("%q: got %q, want %q", typed, got, want)
		}
	}
}

func TestSaveConfirmsReplacing(t *testing.T) {
	w, dir := newFileFixture(t)
	var got string
	FileDialog{Path: filepath.Join(dir, "c.bin")}.Save(w, func(path string) { got = path })
	press(w, fyne.KeyReturn)
	CloseTopDialog(w.Canvas())
	if got != "" {
		t.Fatal("Esc confirmed replacing the file")
	}
	press(w, fyne.KeyReturn)
	test.Tap(uitest.FindButton(t, w.Canvas().Overlays().Top(), "Replace"))
	if data, err := os.ReadFile(got); string(data) != "old" {
		t.Errorf("the chosen file holds %q, %v; want it untouched", data, err)
	}
}

func TestBrowsingKeepsTypedName(t *testing.T) {
	w, dir := newFileFixture(t)
	var got string
	FileDialog{Path: filepath.Join(dir, "x.txt"), Extensions: []string{".txt"}}.Save(w, func(path string) { got = path })
	d := w.Canvas().Overlays().Top()
	uitest.WantText(t, d, "sub Folder a b.txt File")
	uitest.WantNoText(t, d, "c.bin")
	test.Type(w.Canvas().Focused(), "y.txt")
	w.Canvas().Focus(uitest.FindAll[*fileList](d)[0])
	press(w, fyne.KeyReturn)
	test.Tap(uitest.FindButton(t, d, "Save"))
	if want := filepath.Join(dir, "sub", "y.txt"); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestEnterOpensClickedFile(t *testing.T) {
	w, dir := newFileFixture(t)
	var got string
	FileDialog{Path: dir}.Open(w, func(path string) { got = path })
	uitest.TapText(t, uitest.FindAll[*fileList](w.Canvas().Overlays().Top())[0], "c.bin")
	press(w, fyne.KeyReturn)
	if want := filepath.Join(dir, "c.bin"); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

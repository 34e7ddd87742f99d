package widgets

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/internal/base/escape"
	"hearth/internal/base/input"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
)

// FileDialog asks for a path, which the user can type, paste or pick from a list. Unlike
// Fyne's dialogs, it never creates or truncates a file. Callbacks receive an absolute
// path, and are not called if the user cancels.
type FileDialog struct {
	Title        string
	Path         string   // initial file or folder; may be relative to the last used folder
	Extensions   []string // of the listed files, such as ".txt"; empty lists all
	KeepExisting bool     // Save refuses an existing file
}

// Open asks for an existing file.
func (f FileDialog) Open(w fyne.Window, onPath func(string)) { f.show(w, openFile, onPath) }

// Save asks for a file to write, and for confirmation if it exists. It adds a missing
// extension, without which Open would not list the file.
func (f FileDialog) Save(w fyne.Window, onPath func(string)) { f.show(w, saveFile, onPath) }

// ChooseFolder asks for a folder. Only its parent has to exist.
func (f FileDialog) ChooseFolder(w fyne.Window, onPath func(string)) {
	f.show(w, chooseFolder, onPath)
}

// fileAction is the purpose of a file dialog and the label of its button.
type fileAction string

const (
	openFile     fileAction = "Open"
	saveFile     fileAction = "Save"
	chooseFolder fileAction = "Choose"
)

// lastFolder is where the next file dialog starts. UI thread only.
var lastFolder string

// fileChooser is an open FileDialog. The path field holds the result; the list only
// fills it in.
type fileChooser struct {
	options  FileDialog
	action   fileAction
	window   fyne.Window
	onPath   func(string)
	saveName string // kept when the folder changes

	path    *Entry
	list    *fileList
	failure *Paragraph
	dialog  *Dialog
}

func (f FileDialog) show(w fyne.Window, action fileAction, onPath func(string)) {
	c := &fileChooser{options: f, action: action, window: w, onPath: onPath, path: NewEntry(), failure: NewMessage(theme.ColorNameError)}
	c.list = newFileList(f.Extensions, action == chooseFolder, c.pick)
	c.path.OnSubmitted = GuardArg(func(string) { c.submit() })
	c.path.OnChanged = GuardArg(func(string) { c.showError(nil) })
	home, _ := input.Path("~") // without one, the list starts in the working folder
	c.dialog = ShowDialog(w, f.Title, DialogSize(w.Content()), container.NewBorder(nil,
		VBox(style.SmallGap, c.path, c.failure, HBoxGrow(style.SmallGap, 3,
			NewIconButton("Up", theme.MoveUpIcon(), func() { c.pick(filepath.Dir(c.list.folder), true) }),
			NewIconButton("Home", theme.HomeIcon(), func() { c.pick(home, true) }),
			c.newDrivesButton(),
			ButtonRow(NewButton("Cancel", func() { c.dialog.Hide() }), PrimaryButton(string(action), c.submit)),
		)), nil, nil,
		Card(HeaderBody(VBox(0, Padded(c.list.title, style.Gap, style.SmallGap), widget.NewSeparator()), container.NewThemeOverride(c.list, style.ListTheme{}))),
	))

	if c.list.folder = lastFolder; !isFolder(lastFolder) {
		c.list.folder = home
	}
	start, _ := c.resolve(f.Path) // submit reports the error
	if isFolder(start) {
		c.enter(start)
	} else {
		if action == saveFile {
			c.saveName = filepath.Base(start)
		}
		c.enter(filepath.Dir(start))
		c.setPath(start)
	}
	w.Canvas().Focus(c.path)
	c.path.TypedShortcut(&fyne.ShortcutSelectAll{})
}

// newDrivesButton returns a menu of the drives that are connected when it opens.
func (c *fileChooser) newDrivesButton() (b *Button) {
	b = NewIconButton("Drives", theme.StorageIcon(), func() {
		var items []*fyne.MenuItem
		for _, root := range drives() {
			label := format.ShortenMiddle(escape.TerminalLine(root), format.MaxTitleLen)
			items = append(items, NewMenuItem(label, func() { c.pick(root, true) }))
		}
		ShowMenu(b, items...)
	})
	return b
}

// resolve returns the absolute form of a typed path. File managers add quotes when they
// copy one.
func (c *fileChooser) resolve(typed string) (string, error) {
	typed = strings.TrimSpace(typed)
	if n := len(typed); n > 1 && typed[0] == '"' && typed[n-1] == '"' {
		typed = typed[1 : n-1]
	}
	path, err := input.Path(typed)
	if err != nil {
		return "", err
	}
	if !filepath.IsAbs(path) && filepath.VolumeName(path) == "" {
		path = filepath.Join(c.list.folder, path)
	}
	return filepath.Abs(path)
}

// pick handles a file or folder that the user chose without typing.
func (c *fileChooser) pick(path string, folder bool) {
	if !folder {
		c.setPath(path)
		c.window.Canvas().Focus(c.path)
		return
	}
	if typed, err := c.resolve(c.path.Text); err == nil && c.action == saveFile && !isFolder(typed) {
		c.saveName = filepath.Base(typed)
	}
	c.enter(path)
}

func (c *fileChooser) enter(folder string) {
	const separator = string(filepath.Separator)
	c.setPath(strings.TrimSuffix(folder, separator) + separator + c.saveName)
	c.showError(c.list.read(folder))
}

func (c *fileChooser) setPath(path string) {
	c.path.SetText(path)
	c.path.TypedKey(&fyne.KeyEvent{Name: fyne.KeyEnd})
}

func (c *fileChooser) submit() {
	path, err := c.resolve(c.path.Text)
	if err != nil {
		c.showError(err)
		return
	}
	if extensions := c.options.Extensions; c.action == saveFile && !hasExtension(path, extensions) && !isFolder(path) {
		path += extensions[0]
	}
	info, err := os.Stat(path)
	missing := errors.Is(err, fs.ErrNotExist)
	name := format.ShortenMiddle(filepath.Base(path), format.MaxTitleLen)
	switch {
	case missing && !isFolder(filepath.Dir(path)):
		c.showError(fmt.Errorf("the folder %s does not exist", filepath.Dir(path)))
	case missing && c.action == openFile:
		c.showError(fmt.Errorf("the file “%s” does not exist", name))
	case missing, err == nil && info.IsDir() && c.action == chooseFolder:
		c.finish(path)
	case err != nil:
		c.showError(fmt.Errorf("cannot use this path: %w", errors.Unwrap(err)))
	case info.IsDir():
		c.enter(path)
	case c.action == chooseFolder:
		c.showError(fmt.Errorf("“%s” is not a folder", name))
	case !info.Mode().IsRegular():
		c.showError(fmt.Errorf("“%s” is not a regular file", name))
	case c.action == saveFile && c.options.KeepExisting:
		c.showError(fmt.Errorf("“%s” already exists: choose another name", name))
	case c.action == saveFile:
		Confirm(c.window, "Replace the file?", "“"+name+"” already exists. Its contents will be lost.", "Replace", func(yes bool) {
			if yes {
				c.finish(path)
			}
		})
	default:
		c.finish(path)
	}
}

func (c *fileChooser) finish(path string) {
	lastFolder = filepath.Dir(path)
	c.dialog.Hide()
	c.onPath(path)
}

func (c *fileChooser) showError(err error) {
	if c.failure.SetOrHide(format.ShortenMiddle(format.Error(err), format.MaxLineLen)) {
		c.dialog.popUp.Refresh()
	}
}

func isFolder(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

package widgets

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/internal/base/escape"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
)

// maxListedFiles limits the time that reading a folder blocks the window.
const maxListedFiles = 10_000

var fileColumns = &Columns{MinFlexWidth: 160, List: []Column{
	{Color: theme.ColorNameForeground, TruncateMiddle: true},
	{Width: 60, Color: style.ColorMuted, Align: fyne.TextAlignTrailing},
}}

// fileList shows the contents of a folder. A click or Enter picks a row.
type fileList struct {
	RowList
	title       *Label
	extensions  []string
	foldersOnly bool
	onPick      func(path string, folder bool)

	folder   string
	names    []string // folders first
	folders  int
	selected int
}

func newFileList(extensions []string, foldersOnly bool, onPick func(path string, folder bool)) *fileList {
	l := &fileList{title: Bold(""), extensions: extensions, foldersOnly: foldersOnly, onPick: onPick}
	l.title.Truncate, l.title.TruncateMiddle = true, true
	l.Configure(fileColumns, style.DenseRowHeight, l)
	var lastClick time.Time
	l.OnSelected = GuardArg(func(i widget.ListItemID) {
		l.UnselectAll()
		// The second half of a double click would hit a row of the folder just opened.
		if time.Since(lastClick) > fyne.CurrentApp().Driver().DoubleTapDelay() {
			l.selectRow(i)
			l.pick()
			lastClick = time.Now()
		}
	})
	l.ExtendBaseWidget(l)
	return l
}

// read lists folder without its hidden files.
func (l *fileList) read(folder string) error {
	entries, err := readFolder(folder)
	var folders, files []string
	for _, e := range entries {
		switch name := e.Name(); {
		case strings.HasPrefix(name, "."):
		case e.IsDir(), e.Type()&(fs.ModeSymlink|fs.ModeIrregular) != 0 && isFolder(filepath.Join(folder, name)):
			folders = append(folders, name)
		case !l.foldersOnly && hasExtension(name, l.extensions):
			files = append(files, name)
		}
	}
	for _, names := range [][]string{folders, files} {
		slices.SortFunc(names, func(a, b string) int { return strings.Compare(strings.ToLower(a), strings.ToLower(b)) })
	}
	l.folder, l.names, l.folders, l.selected = folder, slices.Concat(folders, files), len(folders), -1
	l.title.Set(escape.TerminalLine(folder))
	l.ScrollToTop()
	l.Refresh()
	return err
}

// hasExtension reports whether name has one of the extensions. An empty list matches all.
func hasExtension(name string, extensions []string) bool {
	return len(extensions) == 0 || slices.Contains(extensions, strings.ToLower(filepath.Ext(name)))
}

// readFolder may return entries together with an error.
func readFolder(folder string) ([]fs.DirEntry, error) {
	f, err := os.Open(folder)
	if err != nil {
		return nil, fmt.Errorf("cannot list the folder: %w", errors.Unwrap(err))
	}
	defer f.Close()
	entries, err := f.ReadDir(maxListedFiles + 1)
	switch {
	case len(entries) > maxListedFiles:
		return entries, fmt.Errorf("this folder has more than %s items: type the name if it is not listed", format.Number(maxListedFiles))
	case errors.Is(err, io.EOF):
		return nil, nil
	default:
		return entries, err
	}
}

func (l *fileList) pick() {
	if l.selected >= 0 {
		l.onPick(filepath.Join(l.folder, l.names[l.selected]), l.selected < l.folders)
	}
}

// TypedKey implements fyne.Focusable.
func (l *fileList) TypedKey(e *fyne.KeyEvent) {
	switch e.Name {
	case fyne.KeyReturn, fyne.KeyEnter:
		Guard(l.pick)()
	case fyne.KeyEscape:
		ForwardKey(l, e)
	default:
		l.RowList.TypedKey(e)
	}
}

func (l *fileList) Count() int       { return len(l.names) }
func (l *fileList) SelectedRow() int { return l.selected }
func (l *fileList) SelectRow(i int)  { l.selected = i }

func (l *fileList) Row(i int) RowState {
	kind := "File"
	if i < l.folders {
		kind = "Folder"
	}
	return RowState{Cells: []string{escape.TerminalLine(l.names[i]), kind}}
}

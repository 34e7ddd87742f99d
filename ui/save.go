package ui

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/dialog"
	"fyne.io/fyne/v2/storage"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
	"hearth/relay/console/render"
)

// saveButton saves a complete entry to a file.
type saveButton struct {
	*widget.Button
	env     *env
	target  func() saveTarget
	onSaved func(string) // receives a confirmation
	onError func(string) // receives an error message, or "" on success
}

// saveTarget identifies an entry and suggests a file name.
type saveTarget struct {
	ref      console.StreamRef
	position uint64
	name     string
}

func newSaveButton(s *env, target func() saveTarget, onSaved, onError func(string)) *saveButton {
	v := &saveButton{env: s, target: target, onSaved: onSaved, onError: onError}
	v.Button = newIconButton("", theme.DocumentSaveIcon(), v.chooseFile)
	v.Importance = widget.LowImportance
	return v
}

func (v *saveButton) chooseFile() {
	target := v.target()
	d := dialog.NewFileSave(func(file fyne.URIWriteCloser, err error) {
		guard(func() {
			switch {
			case err != nil:
				v.onError(sentence("cannot write the file: " + err.Error()))
			case file != nil: // nil if cancelled
				v.writeFile(file, target)
			}
		})()
	}, windowOf(v.Button))
	d.SetFileName(target.name)
	d.Show()
	d.Resize(dialogSize(v.Button)) // works only after Show
}

// writeFile writes the entry to file and deletes the file on failure.
func (v *saveButton) writeFile(file fyne.URIWriteCloser, target saveTarget) {
	v.Disable() // one at a time
	name := file.URI().Name()
	v.env.runAsync(func(ctx context.Context) (func(), error) {
		data, err := v.env.console.EntryData(ctx, target.ref, target.position)
		if err == nil {
			_, err = io.Writer(file).Write(data)
		}
		if err = errors.Join(err, file.Close()); err != nil {
			return nil, errors.Join(err, storage.Delete(file.URI()))
		}
		return func() {
			v.Enable()
			v.onError("")
			v.onSaved(fmt.Sprintf("Saved as %s, %s.", name, plural(len(data), "byte", "bytes")))
		}, nil
	}, func(err error) {
		v.Enable()
		v.onError(sentence("cannot save the entry: " + err.Error()))
	})
}

var extensions = map[render.Kind]string{render.KindJSON: "json", render.KindCBOR: "cbor", render.KindText: "txt", kindHex: "bin"}

// fileName suggests a file name for an entry. It replaces characters that are special on some
// systems.
func fileName(stream string, position uint64, kind render.Kind) string {
	plain := strings.Map(func(r rune) rune {
		if strings.ContainsRune(`/\:*?"<>|`, r) {
			return '-'
		}
		return r
	}, stream)
	return fmt.Sprintf("%s-%d.%s", strings.TrimLeft(plain, "."), position, extensions[kind])
}

// windowOf returns the window that contains o.
func windowOf(o fyne.CanvasObject) fyne.Window {
	driver := fyne.CurrentApp().Driver()
	c := driver.CanvasForObject(o)
	for _, w := range driver.AllWindows() {
		if w.Canvas() == c {
			return w
		}
	}
	return driver.AllWindows()[0] // o is not on screen, and there is only one window
}

// dialogSize returns a size for a dialog with a list, whose minimum size is too small.
func dialogSize(o fyne.CanvasObject) fyne.Size {
	window := windowOf(o).Canvas().Size()
	return fyne.NewSize(min(window.Width-4*gap, readableWidth), min(window.Height-4*gap, 520))
}

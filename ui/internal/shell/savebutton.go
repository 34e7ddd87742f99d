package shell

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/internal/base/durable"
	"hearth/relay/admin/render"
	"hearth/ui/internal/format"
	"hearth/ui/internal/widgets"
)

// KindHex is the hex dump format, available for every entry.
const KindHex render.Kind = "Hex"

// SaveButton saves a complete entry to a file.
type SaveButton struct {
	*widgets.Button
	env    *Env
	target func() SaveTarget
	report func(message string, color fyne.ThemeColorName) // receives the outcome
}

// SaveTarget is an entry to save.
type SaveTarget struct {
	Name string // the suggested file name
	Read func(context.Context) ([]byte, error)
}

// NewSaveButton returns a button that asks for a file and saves the current target to it.
func NewSaveButton(env *Env, target func() SaveTarget, report func(string, fyne.ThemeColorName)) *SaveButton {
	v := &SaveButton{env: env, target: target, report: report}
	v.Button = widgets.NewIconButton("", theme.DocumentSaveIcon(), v.chooseFile)
	v.Importance = widget.LowImportance
	return v
}

// chooseFile keeps no target while its dialog is open, because a target may hold a stream key.
func (v *SaveButton) chooseFile() {
	w := widgets.WindowOf(v.Button)
	name := v.target().Name
	widgets.FileDialog{Title: "Save entry", Path: name}.Save(w, func(path string) {
		target := v.target()
		if target.Name != name {
			ShowNotSaved(w)
			return
		}
		v.writeFile(path, target)
	})
}

// ShowNotSaved reports that a stream went away behind a file dialog.
func ShowNotSaved(w fyne.Window) {
	widgets.ShowMessage(w, "Nothing was saved", "The stream was locked or replaced meanwhile.", widgets.CloseButton())
}

// writeFile writes the entry to path, which is unchanged on failure.
func (v *SaveButton) writeFile(path string, target SaveTarget) {
	v.Disable() // one at a time
	name := filepath.Base(path)
	v.env.RunAsync(func(ctx context.Context) (func(), error) {
		data, err := target.Read(ctx)
		if err == nil {
			err = durable.WriteFile(path, data)
		}
		return func() {
			v.Enable()
			v.report(fmt.Sprintf("Saved as %s, %s.", name, format.Plural(len(data), "byte", "bytes")), theme.ColorNameSuccess)
		}, err
	}, func(err error) {
		v.Enable()
		v.report(format.Error(WriteError(path, err)), theme.ColorNameError)
	})
}

// WriteError names the file that err has left unwritten, in place of its temporary file.
func WriteError(path string, err error) error {
	if e, ok := errors.AsType[*fs.PathError](err); ok && strings.Contains(e.Path, filepath.Base(path)) {
		err = e.Err
	}
	if e, ok := errors.AsType[*os.LinkError](err); ok {
		err = e.Err
	}
	return fmt.Errorf("cannot write %s: %w", path, err)
}

var extensions = map[render.Kind]string{render.KindJSON: "json", render.KindCBOR: "cbor", render.KindText: "txt", KindHex: "bin"}

// FileName suggests a file name for an entry. It replaces characters that are special on
// some systems.
func FileName(stream string, position uint64, kind render.Kind) string {
	plain := strings.Map(func(r rune) rune {
		if strings.ContainsRune(`/\:*?"<>|`, r) {
			return '-'
		}
		return r
	}, stream)
	return fmt.Sprintf("%s-%d.%s", strings.TrimLeft(plain, "."), position, extensions[kind])
}

// StreamFileName suggests a file name for a whole stream.
func StreamFileName(stream, extension string) string {
	name := stream + extension
	if !filepath.IsLocal(name) { // Windows reserves names such as nul and con
		name = "stream-" + name
	}
	return name
}

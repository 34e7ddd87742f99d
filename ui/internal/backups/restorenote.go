package backups

import (
	"context"
	"path/filepath"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"

	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// RestoreNote is the card on Overview that reports a restore until the user dismisses it.
type RestoreNote struct {
	Content *fyne.Container

	env  *shell.Env
	text *widgets.Paragraph
}

// NewRestoreNote returns a hidden note.
func NewRestoreNote(env *shell.Env) *RestoreNote {
	n := &RestoreNote{env: env, text: widgets.NewParagraph("", style.ColorMuted)}
	n.Content = container.NewStack(widgets.Card(widgets.Padded(container.NewBorder(nil, nil, nil,
		container.NewCenter(widgets.NewButton("Dismiss", n.dismiss)),
		widgets.VBox(3, widgets.Bold("Backup restored"), n.text),
	), style.Gap, 10)))
	n.Content.Hide()
	return n
}

// Load reads the note off the UI thread and returns a function that displays it.
func (n *RestoreNote) Load() (show func()) {
	if n.env.Restorer == nil {
		return func() {}
	}
	s := n.env.Restorer.LastRestore()
	note := "The backup from " + format.DateTime(s.Made) + " was restored on " + format.DateTime(s.Restored) + "."
	if s.Aside != "" {
		note += " The replaced data is kept in the data folder, in " + filepath.Base(s.Aside) + ", and appears under Backups."
	}
	note = strings.TrimSpace(note + "\n" + consequences(s))

	return func() {
		if n.Content.Hidden = s.Restored.IsZero(); !n.Content.Hidden {
			n.text.Set(note)
		}
	}
}

func (n *RestoreNote) dismiss() {
	n.env.RunAsync(func(context.Context) (func(), error) {
		return n.env.Reload, n.env.Restorer.DismissRestore()
	}, func(err error) { widgets.ShowError(widgets.WindowOf(n.Content), "Cannot dismiss the note", err) })
}

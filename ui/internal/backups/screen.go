// Package backups implements the Backups screen.
package backups

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"reflect"
	"strings"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const maxListedBackups = 5

// Screen shows the existing backups, the "Back up now" button and the backup settings.
type Screen struct {
	env    *shell.Env
	state  console.Backups
	loaded bool

	form    *backupForm
	task    *shell.ProgressTask
	times   *widgets.Paragraph // last and next backup
	message *widgets.Paragraph // progress or result of a manual backup
	failed  *widgets.Paragraph
	kept    *fyne.Container
	content fyne.CanvasObject
}

// New returns the Backups screen.
func New(env *shell.Env) *Screen {
	v := &Screen{
		env:     env,
		form:    newBackupForm(env),
		times:   widgets.NewParagraph("", theme.ColorNameForeground),
		message: widgets.NewParagraph("", theme.ColorNameForeground),
		failed:  widgets.NewParagraph("", theme.ColorNameError),
		kept:    widgets.VBox(3),
	}
	v.task = shell.NewProgressTask(env, "Back up now", v.saveAndStart)
	v.task.OnProgress, v.task.OnFailure, v.task.OnResize = v.showProgress, v.showFailure, v.refresh
	v.message.Hide()
	v.failed.Hide()
	v.content = widgets.Scrolled(widgets.VBox(0,
		shell.FormRow("Status", "Each backup includes all streams", container.NewBorder(nil, nil, nil, container.NewVBox(v.task.Button), widgets.Padded(v.times, 0, 7)), v.task.ProgressRow, v.message, v.failed, v.kept),
		widget.NewSeparator(),
		v.form.content,
	))
	return v
}

// saveAndStart saves the form first, so that the backup uses the folder and key on screen.
func (v *Screen) saveAndStart() {
	v.task.Button.Disable()
	v.form.saveChanges(func(err error) {
		if err != nil {
			v.task.Button.Enable()
			v.showFailure(err)
			return
		}
		v.start()
	})
}

// start creates a backup in the background.
func (v *Screen) start() {
	v.setMessage("Backing up…", style.ColorMuted)
	folder := v.form.values.BackupFolder.Value
	v.task.Start(func(ctx context.Context, progress func(done, total uint64)) (func(), error) {
		b, err := v.env.Console.BackUp(ctx, "", progress)
		return func() {
			v.setMessage(backupResult(b, folder), theme.ColorNameSuccess)
			v.env.Reload()
		}, err
	})
}

// backupResult describes the contents, path and encryption of a new backup.
func backupResult(b console.Backup, folder string) string {
	encryption := "not encrypted"
	if b.Encrypted {
		encryption = "encrypted"
	}
	return fmt.Sprintf("Backed up and verified %s in %s. Saved to %s (%s).", format.Plural(b.Entries, "entry", "entries"),
		format.Plural(b.Streams, "stream", "streams"), filepath.Join(folder, b.Name), encryption)
}

func (v *Screen) showProgress(done, total uint64) {
	v.setMessage(backupProgress(done, total), style.ColorMuted)
}

// backupProgress formats the progress of a backup. The total counts each byte twice:
// once written, once verified.
func backupProgress(done, total uint64) string {
	if done < total/2 {
		return fmt.Sprintf("Writing… %s of %s", format.ByteSize(done), format.ByteSize(total/2))
	}
	return fmt.Sprintf("Verifying… %s of %s", format.ByteSize(done-total/2), format.ByteSize(total/2))
}

func (v *Screen) showFailure(err error) {
	if errors.Is(err, context.Canceled) {
		v.setMessage("Backup cancelled. Earlier backups are unchanged.", style.ColorMuted)
		return
	}
	v.setMessage(format.Sentence("backup failed: "+err.Error()), theme.ColorNameError)
}

func (v *Screen) setMessage(text string, color fyne.ThemeColorName) {
	v.message.SetColored(text, color)
	v.message.Hidden = text == ""
	v.refresh()
}

func (v *Screen) show(state console.Backups, values console.BackupValues) {
	v.form.show(values)
	if v.loaded && reflect.DeepEqual(v.state, state) {
		return
	}
	v.state, v.loaded = state, true
	v.failed.Set(state.Failed)
	v.failed.Hidden = state.Failed == ""
	v.kept.Objects = nil
	for _, b := range state.Kept[:min(len(state.Kept), maxListedBackups)] {
		line := widgets.Caption(backupLine(b))
		line.Truncate = true
		v.kept.Add(line)
	}
	if more := len(state.Kept) - maxListedBackups; more > 0 {
		v.kept.Add(widgets.Caption("and " + format.Plural(more, "older backup", "older backups")))
	}
	v.RefreshTimes()
	v.refresh()
}

// Title implements shell.Screen.
func (v *Screen) Title() string { return "Backups" }

// Content implements shell.Screen.
func (v *Screen) Content() fyne.CanvasObject { return v.content }

// NeedsPolling implements shell.Screen.
func (v *Screen) NeedsPolling() bool { return false }

// Load implements shell.Screen.
func (v *Screen) Load(ctx context.Context) (func(), error) {
	values, err := v.env.Console.Settings(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot load the settings: %w", err)
	}
	state, err := v.env.Console.Backups(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot list backups: %w", err)
	}
	return func() { v.show(state, values.BackupValues) }, nil
}

// RefreshTimes implements shell.Screen.
func (v *Screen) RefreshTimes() {
	if v.loaded {
		v.times.Set(backupTimes(v.state, v.env.Now()))
	}
}

func (v *Screen) refresh() { v.content.Refresh() }

// backupTimes describes the last and the next backup.
func backupTimes(b console.Backups, now time.Time) string {
	last := "Last backup: never"
	if !b.Last.IsZero() {
		last = "Last backup: " + format.Ago(b.Last, now)
	}
	switch {
	case b.Running:
		return last + ". A backup is running."
	case b.Next.IsZero():
		return last + ". Automatic backups are off."
	case !b.Next.After(now):
		return last + ". Next: now."
	default:
		return last + ". Next: " + nextAt(b.Next, now) + "."
	}
}

// nextAt formats a future time, with the date unless it is today.
func nextAt(t, now time.Time) string {
	t, now = t.Local(), now.Local()
	if t.YearDay() == now.YearDay() && t.Year() == now.Year() {
		return t.Format("15:04")
	}
	return t.Format("2006-01-02 15:04")
}

func backupLine(b console.Backup) string {
	parts := []string{
		b.Made.Local().Format("2006-01-02 15:04"),
		format.ByteSize(b.Bytes),
		format.Plural(b.Streams, "stream", "streams"),
	}
	if b.Encrypted {
		parts = append(parts, "encrypted")
	}
	if n := len(b.Lacking); n > 0 {
		parts = append(parts, "omits "+format.Plural(n, "corrupt stream", "corrupt streams"))
	}
	return strings.Join(parts, " · ")
}

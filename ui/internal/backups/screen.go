// Package backups implements the Backups screen, restoring, and the page that offers remedies
// after a failed start.
package backups

import (
	"context"
	"errors"
	"fmt"
	"path"
	"reflect"
	"slices"
	"strings"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/internal/admin"
	"hearth/relay/console"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// maxListedBackups keeps the screen quick to draw. Older backups are restored from their files.
const maxListedBackups = 30

// Screen shows the existing backups, the "Back up now" button and the backup settings.
type Screen struct {
	env    *shell.Env
	state  console.Backups
	loaded bool
	result string // text of message

	form                  *form
	offsite               *offsiteCards
	others, offsiteOthers *othersCard
	task                  *shell.ProgressTask
	times                 *widgets.Paragraph // last and next backup
	message               *widgets.Paragraph // progress or result of a manual backup
	failed                *widgets.Paragraph
	kept                  *fyne.Container
	content               fyne.CanvasObject
}

// New returns the Backups screen.
func New(env *shell.Env, w fyne.Window) *Screen {
	v := &Screen{
		env:     env,
		form:    newForm(env, w),
		times:   text(""),
		message: widgets.NewMessage(theme.ColorNameForeground),
		failed:  widgets.NewMessage(theme.ColorNameError),
		kept:    widgets.VBox(0),

		others:        newOthersCard(env, w),
		offsiteOthers: newOthersCard(env, w),
	}
	v.offsite = newOffsiteCards(env, w, func() { v.setUpOffsite(w) }, v.refresh)
	v.task = shell.NewProgressTask(env, "Back up now", v.start)
	v.task.Button.Importance = widget.HighImportance
	v.task.OnProgress, v.task.OnFailure, v.task.OnResize = v.showProgress, v.showFailure, v.refresh
	status := widgets.VBox(5,
		widgets.Bold("At home"), v.times, v.task.ProgressRow, v.message, v.failed,
	)
	header := widgets.HBoxGrow(style.SmallGap, 0, widgets.Bold("Saved backups"),
		v.restoreButton("Restore from file…", ""), restoreBucketButton(env, restoreBucketLabel, console.Bucket{}))
	v.content = widgets.Scrolled(container.NewVBox(widgets.NewContainer(widgets.MaxWidth(style.ReadableWidth+style.Gap), widgets.VBox(style.Gap,
		v.offsite.takeover, v.others.content, v.offsiteOthers.content,
		widgets.Card(widgets.VBox(0, widgets.Padded(status, style.Gap, 12), widget.NewSeparator(), v.form.content)),
		v.offsite.offer, v.offsite.plan,
		widgets.Card(widgets.VBox(0, widgets.Padded(header, style.Gap, style.SmallGap), v.kept)),
		v.offsite.list,
	))))
	return v
}

func (v *Screen) restoreButton(label, file string) *widgets.Button {
	b := widgets.NewButton(label, func() { v.env.Restore(file) })
	b.Hidden = v.env.Restore == nil
	return b
}

func restoreBucketButton(env *shell.Env, label string, from console.Bucket) *widgets.Button {
	b := widgets.NewButton(label, func() { env.RestoreBucket(from) })
	b.Hidden = env.RestoreBucket == nil
	return b
}

// setUpOffsite asks for the bucket, and first for the key that its backups need.
func (v *Screen) setUpOffsite(w fyne.Window) {
	askBucket := func() { openBucketDialog(v.env, w, v.offsite.state) }
	if v.form.values.BackupRecipient.Value == "" {
		openKeyDialog(v.env, w, false, askBucket)
		return
	}
	askBucket()
}

// start creates a backup in the background.
func (v *Screen) start() {
	v.setMessage("Backing up…", style.ColorMuted)
	folder := v.form.values.BackupFolder.Value
	v.task.Start(func(ctx context.Context, progress func(done, total uint64)) (func(), error) {
		b, err := v.env.Console.BackUp(ctx, "", progress)
		return func() {
			v.setMessage(backupResult(b, folder))
			v.env.Reload()
		}, err
	})
}

// backupResult describes the path and encryption of a new backup, and what it lacks.
func backupResult(b console.Backup, folder string) (string, fyne.ThemeColorName) {
	saved := fmt.Sprintf("Saved to %s (%s).", relayPath(folder, b.Name), encryptionLabel(b))
	switch {
	case b.LostBlobs > 0 || len(b.Lacking) > 0:
		return "The backup is incomplete. " + saved, theme.ColorNameError
	case b.Guest:
		saved += " It is not listed or counted, because another copy of this relay owns the folder."
	}
	return "Backed up and verified. " + saved, theme.ColorNameSuccess
}

// relayPath joins a folder of the relay and a name. The relay may run on another operating system.
func relayPath(folder, name string) string {
	if strings.HasPrefix(folder, "/") {
		return path.Join(folder, name)
	}
	return strings.TrimSuffix(folder, `\`) + `\` + name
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
	v.result, v.message.Hidden = text, false
	v.refresh()
}

func (v *Screen) show(state console.Backups) {
	if v.loaded && reflect.DeepEqual(v.state, state) {
		return
	}
	if !v.loaded || v.state.Folder != state.Folder || !reflect.DeepEqual(v.state.Kept, state.Kept) {
		showList(v.kept, "folder", state.Kept, func(name string) *widgets.Button {
			return v.restoreButton("Restore…", relayPath(state.Folder, name))
		})
	}
	v.state, v.loaded = state, true
	v.RefreshTimes()
	v.refresh()
}

// showList replaces the rows with the backups of a place, which is "folder" or "bucket".
func showList(rows *fyne.Container, place string, list []console.Backup, restoreButton func(name string) *widgets.Button) {
	rows.Objects = nil
	add := func(row fyne.CanvasObject) {
		rows.Objects = append(rows.Objects, widget.NewSeparator(), widgets.Padded(row, style.Gap, 10))
	}
	for _, b := range list[:min(len(list), maxListedBackups)] {
		name, details := widgets.Mono(b.Name), widgets.Caption(backupLine(b))
		name.Truncate, details.Truncate = true, true
		add(widgets.HBoxGrow(style.SmallGap, 0, widgets.VBox(2, name, details), restoreButton(b.Name)))
	}
	switch more := len(list) - maxListedBackups; {
	case len(list) == 0:
		add(widgets.NewLabel("No backups in this "+place+" yet.", style.ColorMuted))
	case more > 0:
		add(widgets.NewLabel("The "+place+" has "+format.Plural(more, "older backup.", "older backups."), style.ColorMuted))
	}
}

// Title implements shell.Screen.
func (v *Screen) Title() string { return "Backups" }

// MainAction implements shell.MainActioner.
func (v *Screen) MainAction() fyne.CanvasObject { return v.task.Button }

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
	offsite, err := LoadOffsite(ctx, v.env.Console)
	if err != nil {
		return nil, err
	}
	return func() {
		v.form.show(values)
		v.show(state)
		if offsite != nil {
			v.offsite.show(*offsite)
			v.showOthers(state, *offsite)
		}
	}, nil
}

// showOthers lists the backups that hold data which the relay lacks.
func (v *Screen) showOthers(local console.Backups, offsite admin.Offsite) {
	folderChanged := v.others.show(admin.BackupPlace{Folder: local.Folder}, local, func(name string) *widgets.Button {
		return v.restoreButton("Restore…", relayPath(local.Folder, name))
	})
	bucketChanged := v.offsiteOthers.show(admin.BackupPlace{Bucket: offsite.Bucket}, offsite.Backups, v.offsite.restoreButton)
	v.others.setOwned(!slices.Contains(offsite.Foreign, local.Folder))
	v.offsiteOthers.setOwned(!slices.Contains(offsite.Foreign, offsite.Bucket.URL))
	if folderChanged || bucketChanged {
		v.refresh()
	}
}

// RefreshTimes implements shell.Screen.
func (v *Screen) RefreshTimes() {
	if v.loaded {
		v.times.Set(backupTimes(v.state, v.env.Now()))
		v.offsite.refreshTimes()
	}
}

func (v *Screen) refresh() {
	v.failed.SetOrHide(v.state.Failed)
	if v.state.Failed == v.result { // the relay also reports a failed manual backup
		v.failed.Hide()
	}
	v.content.Refresh()
}

// backupTimes describes the last and the next backup.
func backupTimes(b console.Backups, now time.Time) string {
	last := "Last backup: " + format.Ago(b.Last, now)
	switch {
	case b.Running:
		return last + ". A backup is running."
	case Paused(b):
		return last + ". Automatic backups are paused."
	case b.Next.IsZero():
		return last + ". Automatic backups are off."
	default:
		return last + ". " + NextBackup(b.Next, now) + "."
	}
}

// Paused reports whether a schedule waits for a takeover.
func Paused(b console.Backups) bool { return b.Every > 0 && b.Next.IsZero() && b.Failed != "" }

// NextBackup describes the time of the next backup, with the date unless it is today.
func NextBackup(t, now time.Time) string {
	if !t.After(now) {
		return "Next: now"
	}

	t, now = t.Local(), now.Local()
	if t.YearDay() == now.YearDay() && t.Year() == now.Year() {
		return "Next: " + t.Format("15:04")
	}
	return "Next: " + format.DateTime(t)
}

func encryptionLabel(b console.Backup) string {
	if b.Encrypted {
		return "encrypted"
	}
	return "not encrypted"
}

func backupLine(b console.Backup) string {
	parts := []string{
		format.DateTime(b.Made),
		format.ByteSize(b.Bytes),
		encryptionLabel(b),
	}
	if b.Incremental {
		parts = append(parts, "incremental, with "+format.ByteSize(b.BlobBytes)+" of files")
	}
	if b.LostBlobs > 0 {
		parts = append(parts, "lacks some files")
	}
	if len(b.Lacking) > 0 {
		parts = append(parts, "omits corrupt data")
	}
	return strings.Join(parts, " · ")
}

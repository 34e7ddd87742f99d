package backups

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/dialog"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/internal/input"
	"hearth/relay/console"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// backupForm edits the backup settings, which take effect on Save.
type backupForm struct {
	env    *shell.Env
	values console.BackupValues // currently in effect
	loaded bool

	folder, keep, recipient *shell.TextSetting
	every                   *widget.Select
	intervals               []widgets.Option[time.Duration] // current options
	everyFrame              fyne.CanvasObject
	everyFixed              *widgets.Label
	everyOrigin             *widgets.Paragraph
	save                    *widget.Button
	status                  *widgets.Paragraph
	content                 fyne.CanvasObject
}

// intervals are the preset backup intervals.
var intervals = []widgets.Option[time.Duration]{
	{Value: 0, Name: "Off"}, {Value: time.Hour, Name: "Every hour"}, {Value: 6 * time.Hour, Name: "Every 6 hours"}, {Value: format.Day, Name: "Every day"}, {Value: 7 * format.Day, Name: "Every week"},
}

func newBackupForm(env *shell.Env) *backupForm {
	v := &backupForm{
		env:         env,
		intervals:   intervals,
		everyFixed:  widgets.NewLabel("", theme.ColorNameForeground),
		everyOrigin: widgets.SmallPrint(""),
		status:      widgets.NewParagraph("", theme.ColorNameForeground),
	}
	v.folder, v.keep, v.recipient = shell.NewTextSetting(v.onEdit), shell.NewTextSetting(v.onEdit), shell.NewTextSetting(v.onEdit)
	v.recipient.Entry.SetPlaceHolder("None (backups are not encrypted)")
	v.every = widgets.NewSelect(widgets.OptionNames(v.intervals), func(string) { v.onEdit() })
	v.everyFrame = widgets.Outlined(v.every)
	browse := widgets.NewIconButton("Browse…", theme.FolderOpenIcon(), v.chooseFolder)
	v.save = widgets.NewButton("Save", func() { v.saveChanges(func(error) {}) })
	v.save.Importance = widget.HighImportance
	v.save.Disable()
	v.content = widgets.VBox(0,
		shell.FormRow("Folder", "Use another disk or a network share", container.NewBorder(nil, nil, nil, container.NewVBox(browse), v.folder.Stack), v.folder.Origin),
		widget.NewSeparator(),
		shell.FormRow("Automatic backups", "How often to back up", container.NewBorder(nil, nil, widgets.FixedWidth(230, container.NewStack(v.everyFrame, v.everyFixed)), nil), v.everyOrigin),
		widget.NewSeparator(),
		shell.FormRow("Backups to keep", "Older backups are deleted", container.NewBorder(nil, nil, widgets.FixedWidth(110, v.keep.Stack), nil), v.keep.Origin),
		widget.NewSeparator(),
		shell.FormRow("Encryption key", "An age public key (age1…)", v.recipient.Stack, v.recipient.Origin),
		widget.NewSeparator(),
		widgets.Padded(container.NewBorder(nil, nil,
			container.NewVBox(v.save),
			nil,
			widgets.Padded(v.status, style.Gap, 7),
		), style.Gap, 12),
	)
	return v
}

func (v *backupForm) show(b console.BackupValues) {
	if v.loaded && reflect.DeepEqual(b, v.values) {
		return
	}
	selected, ok := v.interval()
	typing := v.loaded && ok && selected != v.values.BackupEvery.Value
	v.values, v.loaded = b, true
	v.folder.Show(b.BackupFolder.Value, b.BackupFolder.Origin, b.BackupFolder.Fixed())
	v.keep.Show(strconv.Itoa(b.BackupKeep.Value), b.BackupKeep.Origin, b.BackupKeep.Fixed())
	v.recipient.Show(b.BackupRecipient.Value, b.BackupRecipient.Origin, b.BackupRecipient.Fixed())
	every := b.BackupEvery.Value
	v.intervals = intervals
	if widgets.OptionName(intervals, every, "") == "" { // the settings file can specify any interval
		v.intervals = append(slices.Clone(intervals), widgets.Option[time.Duration]{Value: every, Name: "Every " + input.FormatDuration(every)})
	}
	v.every.SetOptions(widgets.OptionNames(v.intervals))
	if !typing {
		v.every.SetSelected(widgets.OptionName(v.intervals, every, ""))
	}
	v.everyFixed.Set(widgets.OptionName(v.intervals, every, ""))
	v.everyFixed.Hidden = !b.BackupEvery.Fixed()
	if b.BackupEvery.Fixed() {
		v.everyFrame.Hide()
	} else {
		v.everyFrame.Show()
	}
	v.onEdit()
}

// interval returns the selected interval.
func (v *backupForm) interval() (time.Duration, bool) {
	if i := v.every.SelectedIndex(); i >= 0 && i < len(v.intervals) {
		return v.intervals[i].Value, true
	}
	return 0, false
}

// onEdit enables Save if the form has changes.
func (v *backupForm) onEdit() {
	if !v.loaded {
		return
	}
	change, err := v.change()
	v.everyOrigin.SetOrHide(format.OriginNote(v.values.BackupEvery.Origin))
	if change.BackupEvery != nil {
		v.everyOrigin.SetOrHide("Not saved yet.")
	}
	if err == nil && change == (console.BackupChange{}) {
		v.save.Disable()
	} else {
		v.save.Enable()
	}
	v.status.Set("")
}

// change returns the edited values. Unchanged fields are nil.
func (v *backupForm) change() (console.BackupChange, error) {
	c := console.BackupChange{BackupFolder: v.folder.Changed(), BackupRecipient: v.recipient.Changed()}
	if every, ok := v.interval(); ok && every != v.values.BackupEvery.Value && !v.values.BackupEvery.Fixed() {
		c.BackupEvery = &every
	}
	if typed := v.keep.Changed(); typed != nil {
		keep, err := strconv.Atoi(*typed)
		if err != nil || keep < 1 {
			return c, fmt.Errorf("invalid number of backups %q: enter 1 or more", *typed)
		}
		c.BackupKeep = &keep
	}
	return c, nil
}

// saveChanges saves the edited values, if any, and then calls done.
func (v *backupForm) saveChanges(done func(error)) {
	fail := func(err error) {
		v.onEdit()
		v.showError(err)
		done(err)
	}
	change, err := v.change()
	if err != nil {
		fail(err)
		return
	}
	if change == (console.BackupChange{}) {
		done(nil)
		return
	}
	v.save.Disable()
	v.status.SetColored("Saving…", style.ColorMuted)
	typed := v.folder.Entry.Text
	v.env.ChangeSettings(console.Change{BackupChange: change}, func(values console.Values, reply string) {
		v.show(values.BackupValues)
		if v.folder.Entry.Text == typed {
			v.folder.Entry.SetText(v.folder.Saved) // the relay expands ~/ and cleans the path
		}
		v.status.SetColored(reply, theme.ColorNameForeground)
		done(nil)
	}, fail)
}

func (v *backupForm) showError(err error) {
	v.status.SetColored(format.Sentence(err.Error()), theme.ColorNameError)
}

func (v *backupForm) chooseFolder() {
	d := dialog.NewFolderOpen(func(folder fyne.ListableURI, err error) {
		widgets.Guard(func() {
			switch {
			case err != nil:
				v.showError(fmt.Errorf("cannot open the folder: %w", err))
			case folder != nil: // nil if cancelled
				v.folder.Entry.SetText(folder.Path())
			}
		})()
	}, widgets.WindowOf(v.content))
	d.Show()
	d.Resize(widgets.DialogSize(v.content)) // works only after Show
}

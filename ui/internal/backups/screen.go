// Package backups implements the Backups screen, restoring, and the page that offers remedies
// after a failed start.
package backups

import (
	"context"
	"fmt"
	"reflect"
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/widget"
	"github.com/dustin/go-humanize"

	"hearth/internal/base/cause"
	"hearth/relay/admin"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// Screen shows the status and the backups of both destinations on one tab, and their settings on another.
type Screen struct {
	env    *shell.Env
	state  screenState
	loaded bool

	task   *shell.ProgressTask // a manual backup at home
	upload *shell.Job          // a manual off-site backup

	takeover              *takeoverCard
	others, offsiteOthers *othersCard
	home, offsite         *statusRow
	offsiteSection        *fyne.Container
	offsiteNote           *widgets.Paragraph
	list                  *backupList
	form                  *form
	offsiteForm           *offsiteForm

	// The next step for each destination.
	setUp, incremental, cancelUpload *widgets.Button

	tabs    [2]*widgets.Tab
	pages   *fyne.Container // hidden until loaded
	loading fyne.CanvasObject
	content fyne.CanvasObject
}

// screenState is the result of a reload.
type screenState struct {
	values  admin.BackupValues
	home    admin.Backups
	offsite admin.Offsite
}

// New returns the Backups screen.
func New(env *shell.Env, w fyne.Window) *Screen {
	v := &Screen{
		env:           env,
		takeover:      newTakeoverCard(env, w),
		others:        newOthersCard(env, w),
		offsiteOthers: newOthersCard(env, w),
		list:          newBackupList(env, w),
		form:          newForm(env, w),
	}
	v.offsiteForm = newOffsiteForm(env, w, func() { v.upload.Cancel() })

	v.task = shell.NewProgressTask(env, "Back up now", v.backUp)
	v.task.Button.Importance = widget.HighImportance
	v.task.OnResize = v.refresh
	v.task.OnProgress = func(done, total uint64) {
		v.home.setResult(backupProgress(done, total), style.ColorMuted)
		v.refresh()
	}
	v.task.OnFailure = func(err error) {
		v.home.setFailure(err)
		v.refresh()
	}

	notices := widgets.VBox(style.SmallGap, v.takeover.content, v.others.content, v.offsiteOthers.content, v.newStatusCard())
	overview := widgets.HeaderBody(notices, widgets.NewContainer(widgets.TopMargin(style.SmallGap), v.list.content))
	saved := container.NewVScroll(widgets.Padded(overview, 1, 1)) // widgets.Scrolled would keep the wheel from the list

	cards := widgets.VBox(style.Gap, v.form.plan, v.offsiteForm.offer, v.offsiteForm.plan, v.form.encryptionCard)
	settings := widgets.Scrolled(container.NewVBox(cards))
	v.pages = container.NewStack(saved, settings)
	v.pages.Hide()
	v.loading = widgets.Loading("backups")
	v.task.Button.Disable() // the destinations are not known yet

	body := container.NewStack(v.loading, v.pages)
	v.content = widgets.HeaderBody(v.newTabBar(), widgets.NewContainer(widgets.TopMargin(style.SmallGap), body))
	v.showTab(0)
	return v
}

func (v *Screen) newStatusCard() fyne.CanvasObject {
	v.setUp = widgets.NewButton(setUpLabel, v.form.setUp)
	v.incremental = widgets.NewButton(incrementalLabel, v.form.confirmIncremental)
	v.home = newStatusRow(homeName, v.setUp, v.incremental)
	v.home.lines.Add(v.task.ProgressRow)

	v.cancelUpload = widgets.NewButton("Cancel", func() {
		v.offsite.setFailure(context.Canceled)
		v.upload.Cancel()
	})
	v.offsite = newStatusRow(offsiteName, v.cancelUpload)
	v.offsiteNote = widgets.NewMessage(style.ColorMuted)
	v.offsite.lines.Add(v.offsiteNote)

	v.setUp.Hidden = true
	v.incremental.Hidden = true
	v.offsiteSection = widgets.VBox(0, widget.NewSeparator(), v.offsite.content)
	v.offsiteSection.Hidden = true
	return widgets.Card(widgets.VBox(0, v.home.content, v.offsiteSection))
}

func (v *Screen) newTabBar() fyne.CanvasObject {
	v.tabs[0] = widgets.NewTab("Saved backups", func() { v.showTab(0) })
	v.tabs[1] = widgets.NewTab("Backup settings", func() { v.showTab(1) })

	restore := widgets.NewButton("Restore another backup…", func() { v.env.Restore("") })
	restore.Hidden = v.env.Restore == nil
	return widgets.HBoxGrow(style.SmallGap, 0, widgets.HBox(2, v.tabs[0].Clickable, v.tabs[1].Clickable), restore)
}

// showTab hides the other page. It stays in the tree so that theme changes reach it.
func (v *Screen) showTab(selected int) {
	for i, tab := range v.tabs {
		tab.SetSelected(i == selected)
	}
	v.pages.Objects[1-selected].Hide()
	v.pages.Objects[selected].Show()
	v.content.Refresh()
}

// hasBucket reports whether off-site backups are set up.
func (v *Screen) hasBucket() bool { return v.state.offsite.Bucket.URL != "" }

// usesFolder reports whether "Back up now" writes to the backup folder. The default folder counts
// only if it is in use, because it would hold a second copy of all files on the relay's disk.
func (v *Screen) usesFolder() bool {
	return v.state.home.Every > 0 || len(v.state.home.Kept) > 0 || !v.form.inDataFolder
}

// hasDestination reports whether the main button backs up. Otherwise it opens the set-up.
func (v *Screen) hasDestination() bool { return v.usesFolder() || v.hasBucket() }

func (v *Screen) uploading() bool { return v.upload.Running() || v.state.offsite.Backups.Running }

// backUp starts a backup to each destination. They run and fail independently.
func (v *Screen) backUp() {
	if !v.hasDestination() {
		v.form.setUp()
	}
	if v.usesFolder() {
		v.backUpAtHome()
	}
	if v.hasBucket() && !v.uploading() {
		v.backUpOffsite()
	}
	v.refresh()
}

func (v *Screen) backUpAtHome() {
	folder := v.state.values.BackupFolder.Value
	v.home.setResult("Backing up…", style.ColorMuted)
	v.task.Start(func(ctx context.Context, progress func(done, total uint64)) (func(), error) {
		b, err := v.env.Owner.BackUp(ctx, "", progress)
		return func() {
			v.home.setSaved(b, fmt.Sprintf("Saved in %s (%s).", folder, encryptionLabel(b)))
			v.refresh()
			v.env.Reload()
		}, err
	})
}

// backUpOffsite leaves the progress to reloads, which also show that of a scheduled backup.
func (v *Screen) backUpOffsite() {
	v.offsite.setResult("Backing up…", style.ColorMuted)
	v.env.Uploading = true
	v.upload = new(shell.Job)
	v.upload.Start(v.env, func(ctx context.Context) (func(), error) {
		b, err := v.env.Owner.BackUpOffsite(ctx, admin.Bucket{})
		return func() {
			v.offsite.setSaved(b, "Saved in the bucket.")
			v.refresh()
		}, err
	}, func(err error) {
		v.offsite.setFailure(err)
		v.refresh()
	}, func() {
		v.env.Uploading = false
		v.refresh()
		v.env.Reload()
	})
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
	values, err := v.env.Owner.Settings(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot load the settings: %w", err)
	}
	home, err := v.env.Owner.Backups(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot list backups: %w", err)
	}
	offsite, err := v.env.Owner.Offsite(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot list off-site backups: %w", err)
	}

	state := screenState{values: values.BackupValues, home: home, offsite: offsite}
	offerLogin := len(state.offsite.Foreign) > 0 && offersLogin(v.env, values)
	return func() {
		v.takeover.offersLogin = offerLogin
		v.form.show(values, home)
		v.show(state)
	}, nil
}

func (v *Screen) show(s screenState) {
	if v.loaded && reflect.DeepEqual(v.state, s) {
		return
	}
	v.state = s
	v.loaded = true
	v.loading.Hide()
	v.pages.Show()

	foreignFolder := slices.Contains(s.offsite.Foreign, s.home.Folder)
	foreignBucket := slices.Contains(s.offsite.Foreign, s.offsite.Bucket.URL)
	v.takeover.show(s.offsite.Foreign)
	v.others.show(admin.BackupPlace{Folder: s.home.Folder}, s.home, foreignFolder)
	v.offsiteOthers.show(admin.BackupPlace{Bucket: s.offsite.Bucket}, s.offsite.Backups, foreignBucket)
	v.home.show(s.home, foreignFolder)
	v.offsite.show(s.offsite.Backups, foreignBucket)
	v.list.show(listBackups(s.home, s.offsite, s.values.BackupRecipient.Value))
	v.offsiteForm.show(s.offsite)

	v.RefreshTimes()
	v.refresh()
}

// RefreshTimes implements shell.Screen.
func (v *Screen) RefreshTimes() {
	if !v.loaded {
		return
	}

	home := backupTimes(v.state.home, v.env.Now())
	if v.form.inDataFolder && v.usesFolder() {
		home += " Backups inside the data folder are lost with it."
	}
	v.home.times.Set(home)

	b := v.state.offsite.Backups
	offsite := backupTimes(b, v.env.Now())
	if b.Running && b.Total > 0 {
		offsite += " Uploading… " + humanize.Bytes(b.Done) + " of " + humanize.Bytes(b.Total)
	}
	v.offsite.times.Set(offsite)
}

// refresh updates the messages and buttons of the status card.
func (v *Screen) refresh() {
	writing := v.task.ProgressRow.Visible()
	v.home.refresh(writing)
	v.offsite.refresh(v.upload.Running())

	_, failure := v.home.problem()
	v.incremental.Hidden = writing || failure != cause.NoSpace || v.state.values.BackupIncremental.Value
	isSetUp := !v.form.inDataFolder && v.state.values.BackupEvery.Value > 0
	v.setUp.Hidden = writing || isSetUp || !v.hasDestination() || !v.incremental.Hidden

	v.offsiteSection.Hidden = !v.hasBucket()
	v.offsiteNote.SetOrHide(v.state.offsite.Note)
	v.cancelUpload.Hidden = !v.upload.Running()

	label := setUpLabel
	if v.hasDestination() {
		label = "Back up now"
	}
	v.task.Button.SetText(label)

	if writing || !v.usesFolder() && v.uploading() {
		v.task.Button.Disable()
	} else {
		v.task.Button.Enable()
	}
	v.content.Refresh()
}

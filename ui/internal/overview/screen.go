// Package overview implements the Overview screen: issues, the heads of streams, the latest
// refusals, folders, devices, storage and the last backup.
package overview

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"
	"github.com/dustin/go-humanize"

	"hearth/internal/base/wording"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/ui/internal/backups"
	"hearth/ui/internal/folders"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/streams"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// Screen shows what needs attention and the state of the relay and the household.
type Screen struct {
	env     *shell.Env
	streams *streams.Screen // supplies the stream list; nil without an [admin.Owner]

	health      Health
	plan        admin.Backups
	offsite     admin.Offsite
	phones      []computer.Phone // of this computer
	listing     atomic.Pointer[listing]
	loaded      bool
	headsLoaded bool

	outOfReach                        *shell.ReachHelp
	issues                            *issueList
	restored                          *backups.RestoreNote
	nextSteps                         *nextSteps
	heads, refusals                   *card
	relayRow, household               *fyne.Container // hold heads and refusals, and folders and devices
	folders, devices, storage, backup *card
	bar                               *storageBar
	protection                        *widgets.Paragraph
	protectionRow                     *fyne.Container
	cards                             *fyne.Container
	lastSize                          fyne.Size // minimum size of the cards at the last layout
	lastHidden                        [6]bool   // which cards were hidden then
	body                              fyne.CanvasObject
}

// New returns the Overview screen. st is nil if env.Owner is.
func New(env *shell.Env, st *streams.Screen) *Screen {
	v := &Screen{
		env: env, streams: st,
		restored: backups.NewRestoreNote(env),
		bar:      newStorageBar(), nextSteps: newNextSteps(env),
	}
	v.issues = newIssueList(env.Navigate, v.render)
	v.outOfReach = newOutOfReach(env)
	v.listing.Store(&listing{})

	v.heads = newCard(env.Navigate, "Streams", shell.Link{To: shell.ToStreams}, &streamColumns, widgets.NewHeader(&streamColumns))
	v.refusals = newCard(env.Navigate, "Latest refusals", shell.Link{To: shell.ToRefusals}, &refusalColumns)
	v.relayRow = newPair(v.heads, v.refusals)

	toFolders := shell.Link{To: shell.ToSyncedFolders}
	if env.Folders == nil {
		toFolders.To = shell.ToStreams
	}
	v.folders = newCard(env.Navigate, "Folders", toFolders, &statusColumns)
	v.devices = newCard(env.Navigate, "Devices", shell.Link{To: shell.ToDevices}, &statusColumns)
	v.storage = newCard(env.Navigate, "Storage", toFolders, nil, v.bar.content)
	v.protection = widgets.NewParagraph("", style.ColorMuted)
	v.protectionRow = widgets.VBox(0, widget.NewSeparator(), widgets.Padded(v.protection, style.Gap, 10))
	v.backup = newCard(env.Navigate, "Last backup", shell.Link{To: shell.ToBackups}, &statusColumns, v.protectionRow)

	v.household = newPair(v.folders, v.devices)
	v.cards = widgets.VBox(style.Gap, v.outOfReach.Content, v.restored.Content, v.issues.content, v.nextSteps.content, v.relayRow, v.household, newPair(v.storage, v.backup))
	v.body = widgets.Scrolled(v.cards)
	return v
}

// Title implements shell.Screen.
func (v *Screen) Title() string { return "Overview" }

// Content implements shell.Screen.
func (v *Screen) Content() fyne.CanvasObject { return v.body }

// NeedsPolling implements shell.Screen. The relay signals an event, but not that a rule has
// evaluated it, which may clear an alert. A postponed listing of the streams needs a reload too.
func (v *Screen) NeedsPolling() bool {
	return v.listing.Load().behind || slices.ContainsFunc(v.issues.last, func(m shell.Issue) bool { return m.Link.To == shell.DismissAlerts })
}

// Load implements shell.Screen.
func (v *Screen) Load(ctx context.Context) (func(), error) {
	var phones []computer.Phone
	if v.env.Phones != nil {
		phones, _ = v.env.Phones.Phones() // an issue reports the error
	}
	show := func() {
		v.phones = phones
		v.render()
	}
	if !v.canLoad() {
		return show, nil
	}

	plan, err := v.env.Owner.Backups(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot list backups: %w", err)
	}
	offsite, err := v.env.Owner.Offsite(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot list off-site backups: %w", err)
	}
	showRestored := func() {}
	if v.env.Link == nil { // the note is about this computer's own relay
		showRestored = v.restored.Load()
	}

	return func() {
		showRestored()
		v.plan = plan
		v.offsite = offsite
		v.loaded = true
		show()
	}, nil
}

func (v *Screen) stale(report admin.DeviceStatus) bool {
	return !v.env.Connected() || report.Stale(v.env.Now())
}

// ShowUnreachable stops describing the devices as of the last load, because the relay no longer answers.
func (v *Screen) ShowUnreachable() {
	v.health.Offline = true
	v.health.Fetches = nil
	v.showDevices()
}

// SetStatus displays the relay's health and issues, and the current state of the folders.
func (v *Screen) SetStatus(h Health, list []shell.Issue) {
	if h.Device != nil { // an administrator keeps the last figures while the relay is out of reach
		h.Overview = v.health.Overview
	}
	v.health = h
	v.issues.show(list)
	v.render()
}

// RefreshTimes implements shell.Screen.
func (v *Screen) RefreshTimes() { v.render() }

func (v *Screen) render() {
	v.outOfReach.Update()
	v.showFolders()
	v.showDevices()
	v.showProtection()
	v.showBackup()
	if v.loaded {
		v.showStorage()
	}
	if v.headsLoaded {
		v.showStreams()
		v.showRefusals()
	}
	v.showLoading()
	if v.env.Owner == nil {
		v.storage.hide()
	}
	hideIfEmpty(v.household)
	hideIfEmpty(v.relayRow)
	v.relayRow.Hidden = v.relayRow.Hidden || !v.headsLoaded && !v.canLoad()

	current := v.loaded && v.headsLoaded && v.env.Connected()
	v.nextSteps.show(current && v.listing.Load().count == 0, current && v.health.OnTrial, !v.devices.content.Hidden)

	var hidden [6]bool
	for i, c := range [...]*card{v.heads, v.refusals, v.folders, v.devices, v.storage, v.backup} {
		hidden[i] = c.content.Hidden
		c.layOut()
	}
	if size := v.cards.MinSize(); v.lastSize != size || v.lastHidden != hidden {
		v.lastSize = size
		v.lastHidden = hidden
		v.body.Refresh()
	}
}

// canLoad reports whether the screen can read the relay's figures.
func (v *Screen) canLoad() bool { return v.env.Owner != nil && v.env.Connected() }

// showLoading marks the cards whose figures have yet to arrive.
func (v *Screen) showLoading() {
	var cards []*card
	if v.canLoad() && !v.headsLoaded {
		cards = append(cards, v.heads, v.refusals)
	}
	if v.canLoad() && !v.loaded {
		cards = append(cards, v.devices, v.storage, v.backup)
	}
	for _, c := range cards {
		c.collapse("Loading…")
	}
}

func (v *Screen) showFolders() {
	var lines []line
	for _, f := range folders.Rows(v.env.Folders) {
		size := ""
		if f.Size > 0 {
			size = humanize.Bytes(uint64(f.Size))
		}
		lines = append(lines, statusLine(f.Name, size, f.Status, f.Color, shell.Link{To: shell.ToSyncedFolders}))
	}

	switch {
	case len(lines) > 0:
		v.folders.show(lines, "")
		v.folders.note.Set(moreNote(len(lines)))
	case folders.AwaitsList(v.env):
		v.folders.collapse("Loading…")
	default:
		v.folders.hide()
	}
}

func (v *Screen) showStorage() {
	o := v.health.Overview
	current, earlier := folders.Usage(v.env.Folders)
	unjoined := folders.Unjoined(v.env.Folders)
	v.bar.show(o.DiskUsed+o.BlobBytes, uint64(current), uint64(earlier), uint64(unjoined))
	forecast := timeUntilFull(v.env.State.Disk, sampleOf(o, v.env.Now()))
	v.bar.forecast.SetOrHide(forecast)

	note := humanize.Bytes(o.DiskUsed+o.BlobBytes) + " used"
	if o.DiskFree > 0 || o.DiskSize > 0 {
		note += " · " + humanize.Bytes(o.DiskFree) + " free"
	}

	if current+earlier+unjoined == 0 && forecast == "" { // the bar would have one segment
		v.storage.collapse(note)
		return
	}
	v.storage.show(nil, "")
	v.storage.note.Set(note)
}

func (v *Screen) showProtection() {
	p := v.health.Protection
	isProtection := func(found admin.Problem) bool { return found.IsProtection }
	v.protectionRow.Hidden = p == nil || slices.ContainsFunc(v.health.Facts.Problems(), isProtection)
	if p != nil {
		v.protection.SetColored(p.Summary, protectionColor(*p))
	}
}

func (v *Screen) showBackup() {
	home := v.plan
	offsite := v.offsite.Backups
	next := home.Next
	if next.IsZero() || !offsite.Next.IsZero() && offsite.Next.Before(next) {
		next = offsite.Next
	}

	name := "At home"
	var note, message string
	switch {
	case v.health.Device != nil:
		report := *v.health.Device
		if report.Time.IsZero() && !v.env.Connected() {
			v.backup.show(nil, "Not known until the relay can be reached.")
			return
		}
		if report.Time.IsZero() {
			v.backup.show(nil, "The relay has not reported its health or backups yet.")
			return
		}
		if report.BackedUp.IsZero() && !v.stale(report) && (v.health.OnTrial || len(report.Problems) == 0) {
			v.backup.collapse("No backup yet")
			return
		}
		name = "Newest" // the report covers both destinations
		home = admin.Backups{Last: report.BackedUp}
		if v.stale(report) {
			message = "The relay has not reported since " + format.DateTime(report.Time) + "."
		}
	case !v.loaded:
		return
	case neverUsed(home) && neverUsed(offsite) && !v.explainsProtection():
		v.backup.collapse("No backup yet")
		return
	case home.Running || offsite.Running:
		note = "Running now"
	case next.IsZero() && (backups.Paused(home) || backups.Paused(offsite)):
		message = "Automatic backups are paused."
	case next.IsZero():
		message = "Automatic backups are off. Choose a schedule in Backups."
	default:
		note = backups.NextBackup(next, v.env.Now())
	}

	lines := []line{v.backupLine(name, home)}
	if v.health.Device == nil {
		lines = append(lines, v.backupLine("Off-site", offsite))
	}
	v.backup.show(lines, message)
	v.backup.note.Set(note)
}

// neverUsed reports whether a destination has no backup, no schedule and no attempt.
func neverUsed(b admin.Backups) bool {
	attempted := b.Running || b.Failed != ""
	return b.Last.IsZero() && b.Next.IsZero() && !attempted
}

// explainsProtection reports whether the relay says more than that it has no data or no backup.
func (v *Screen) explainsProtection() bool {
	p := v.health.Protection
	return p != nil && p.State != admin.ProtectionEmpty && p.State != admin.ProtectionNoBackup
}

// backupLine describes one destination. An unused one is no problem if the other has a backup.
func (v *Screen) backupLine(name string, b admin.Backups) line {
	status, color := wording.Capitalize(format.Ago(b.Last, v.env.Now())), theme.ColorNameSuccess
	switch {
	case b.Failed != "" && b.Last.IsZero(): // the list may be out of reach
		status, color = "Failed", theme.ColorNameWarning
	case b.Failed != "", b.Last.IsZero() && v.health.Overview.BackedUp.IsZero():
		color = theme.ColorNameWarning
	case b.Last.IsZero():
		color = style.ColorMuted
	case v.health.Protection == nil || !slices.Contains(v.health.Protection.ProtectedBy, b.Folder): // a date alone does not justify green
		color = theme.ColorNameForeground
	}
	return statusLine(name, "", status, color, shell.Link{To: shell.ToBackups})
}

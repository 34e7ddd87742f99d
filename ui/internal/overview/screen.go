// Package overview implements the Overview screen: issues, folders, devices, storage, the
// last backup and the most active streams.
package overview

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/internal/admin"
	"hearth/relay/console"
	"hearth/ui/internal/backups"
	"hearth/ui/internal/folders"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/streams"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const (
	// pausePerPage is the time between two listings of the streams, for each full page of them.
	pausePerPage = 3 * time.Second

	// maxReportAge is the age from which a relay's report no longer describes the present.
	maxReportAge = 15 * time.Minute
)

// Screen shows what needs attention and the state of the household.
type Screen struct {
	env     *shell.Env
	streams *streams.Screen // supplies the stream list; nil without a console

	health      Health
	plan        console.Backups
	offsite     *admin.Offsite // nil for an older relay
	mostActive  []activeStream
	loaded      bool
	lastReload  time.Time
	nextListing atomic.Int64 // Unix milliseconds

	issues                                    *issueList
	restored                                  *backups.RestoreNote
	folders, devices, storage, backup, active *card
	bar                                       *storageBar
	protection                                *widgets.Paragraph
	protectionRow                             *fyne.Container
	activeHeader                              *widgets.Row
	cards                                     *fyne.Container
	lastSize                                  fyne.Size // minimum size of the cards at the last layout
	body                                      fyne.CanvasObject
}

// New returns the Overview screen. st is nil if env.Console is.
func New(env *shell.Env, st *streams.Screen) *Screen {
	v := &Screen{
		env: env, streams: st, lastReload: env.Now(),
		issues: newIssueList(env.Navigate), restored: backups.NewRestoreNote(env),
		bar: newStorageBar(), activeHeader: widgets.NewHeader(&activeColumns),
	}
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
	v.active = newCard(env.Navigate, "Most active streams", shell.Link{To: shell.ToStreams}, &activeColumns, v.activeHeader)
	v.active.noteLink = shell.Link{To: shell.ToRefusals}

	var first, left fyne.CanvasObject = widgets.NewContainer(widgets.TwoColumns{}, v.folders.content, v.devices.content), v.storage.content
	if env.Folders == nil {
		first = v.devices.content
	}
	if env.Console == nil {
		left = widgets.Section("Storage and other devices", widgets.NewParagraph(
			"These need an administrator. An administrator can make this computer one in Devices.", style.ColorMuted))
	}
	v.cards = widgets.VBox(style.Gap,
		v.restored.Content, v.issues.content, first, widgets.NewContainer(widgets.TwoColumns{}, left, v.backup.content), v.active.content)
	v.body = widgets.Scrolled(v.cards)
	return v
}

// Title implements shell.Screen.
func (v *Screen) Title() string { return "Overview" }

// Content implements shell.Screen.
func (v *Screen) Content() fyne.CanvasObject { return v.body }

// NeedsPolling implements shell.Screen. The relay signals an event, but not that a rule has
// evaluated it, which may clear an alert.
func (v *Screen) NeedsPolling() bool {
	return slices.ContainsFunc(v.issues.last, func(m shell.Issue) bool { return m.Link.To == shell.DismissAlerts })
}

// Load implements shell.Screen. It also loads the Streams screen, whose list it uses.
func (v *Screen) Load(ctx context.Context) (func(), error) {
	if v.env.Console == nil || !v.env.Connected() {
		return v.render, nil
	}

	plan, err := v.env.Console.Backups(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot list backups: %w", err)
	}
	offsite, err := backups.LoadOffsite(ctx, v.env.Console)
	if err != nil {
		return nil, err
	}
	showStreams, err := v.loadStreams(ctx)
	if err != nil {
		return nil, err
	}
	showRestored := func() {}
	if v.env.Link == nil { // the note is about this computer's own relay
		showRestored = v.restored.Load()
	}

	return func() {
		showRestored()
		showStreams()
		v.mostActive = mostActive(v.streams.Listed())
		v.plan = plan
		v.offsite = offsite
		v.loaded, v.lastReload = true, v.env.Now()
		v.render()
	}, nil
}

// loadStreams lists the streams, but less often the more there are.
func (v *Screen) loadStreams(ctx context.Context) (func(), error) {
	if v.env.Now().UnixMilli() < v.nextListing.Load() {
		return func() {}, nil
	}

	show, err := v.streams.LoadList(ctx)
	return func() {
		show()
		pause := time.Duration(len(v.streams.All)/shell.StreamPageSize) * pausePerPage
		v.nextListing.Store(v.env.Now().Add(pause).UnixMilli())
	}, err
}

func (v *Screen) stale(report admin.DeviceStatus) bool {
	return !v.env.Connected() || v.env.Now().Sub(report.Time) > maxReportAge
}

// SetStatus displays the relay's health and issues, and the current state of the folders.
func (v *Screen) SetStatus(h Health, list []shell.Issue) {
	if h.Device != nil { // an administrator keeps the last figures while the relay is out of reach
		h.Overview, h.RecentRefusals = v.health.Overview, v.health.RecentRefusals
	}
	v.health = h
	v.issues.show(list)
	v.render()
}

// RefreshTimes implements shell.Screen. It reloads once a minute, because the relay signals
// neither reads nor the ageing of its hourly counts.
func (v *Screen) RefreshTimes() {
	v.render()
	if v.env.Now().Sub(v.lastReload) >= time.Minute {
		v.lastReload = v.env.Now()
		v.env.Reload()
	}
}

func (v *Screen) render() {
	v.showFolders()
	v.showDevices()
	v.showProtection()
	v.showBackup()
	if v.loaded {
		v.showStorage()
		v.showStreams()
	}
	v.active.content.Hidden = !v.loaded

	for _, c := range []*card{v.folders, v.devices, v.storage, v.backup, v.active} {
		c.layOut()
	}
	if size := v.cards.MinSize(); v.lastSize != size {
		v.lastSize = size
		v.body.Refresh()
	}
}

func (v *Screen) showFolders() {
	var lines []line
	for _, f := range folders.Rows(v.env.Folders) {
		size := ""
		if f.Size > 0 {
			size = format.ByteSize(uint64(f.Size))
		}
		lines = append(lines, statusLine(f.Name, size, f.Status, f.Color, shell.Link{To: shell.ToSyncedFolders}))
	}
	message := ""
	if len(lines) == 0 {
		message = "No folders yet. Add one in Folders to keep it in sync on all your computers."
	}
	v.folders.show(lines, message)
	v.folders.note.Set(overflow(lines))
}

func (v *Screen) showStorage() {
	o := v.health.Overview
	current, earlier := folders.Usage(v.env.Folders)
	v.bar.show(o.DiskUsed+o.BlobBytes, uint64(current), uint64(earlier), uint64(folders.Unjoined(v.env.Folders)))

	note := format.ByteSize(o.DiskUsed+o.BlobBytes) + " used"
	if o.DiskFree > 0 {
		note += " · " + format.ByteSize(o.DiskFree) + " free"
	}
	v.storage.note.Set(note)

	v.bar.forecast.SetOrHide(timeUntilFull(v.env.State.Disk, sampleOf(o, v.env.Now())))
}

func (v *Screen) showProtection() {
	p := v.health.Protection
	v.protectionRow.Hidden = p == nil
	if p != nil {
		v.protection.SetColored(p.Summary, protectionColor(*p))
	}
}

func (v *Screen) showBackup() {
	home := v.plan
	var offsite console.Backups
	if v.offsite != nil {
		offsite = v.offsite.Backups
	}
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
			v.backup.show(nil, "The relay has not reported its health or backups yet. An older version of Hearth never does.")
			return
		}
		name = "Newest" // the report covers both destinations
		home = console.Backups{Last: report.BackedUp}
		if v.stale(report) {
			message = "The relay has not reported since " + format.DateTime(report.Time) + "."
		}
	case !v.loaded:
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
	if v.offsite != nil && v.health.Device == nil {
		lines = append(lines, v.backupLine("Off-site", offsite))
	}
	v.backup.show(lines, message)
	v.backup.note.Set(note)
}

// backupLine describes one destination. An unused one is no problem if the other has a backup.
func (v *Screen) backupLine(name string, b console.Backups) line {
	status, color := strings.TrimSuffix(format.Sentence(format.Ago(b.Last, v.env.Now())), "."), theme.ColorNameSuccess
	switch {
	case b.Failed != "" && b.Last.IsZero(): // the list may be out of reach
		status, color = "Failed", theme.ColorNameWarning
	case b.Failed != "", b.Last.IsZero() && v.health.Overview.BackedUp.IsZero():
		color = theme.ColorNameWarning
	case b.Last.IsZero():
		color = style.ColorMuted
	case v.health.Protection != nil && !slices.Contains(v.health.Protection.ProtectedBy, b.Folder):
		color = theme.ColorNameForeground
	}
	return statusLine(name, "", status, color, shell.Link{To: shell.ToBackups})
}

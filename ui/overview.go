package ui

import (
	"context"
	"fmt"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
)

// overviewScreen shows current issues and recent activity.
type overviewScreen struct {
	env      *env
	streams  *streamsScreen // supplies the stream list
	network  *networkScreen
	status   console.Overview
	activity console.Activity
	loaded   bool
	minute   time.Time // start of the newest minute in the charts

	issues             *issueList
	welcome            *fyne.Container
	writes, reads      *timeChart
	stored, used, free *label
	forecast           *paragraph
	forecastRow        *fyne.Container
	verified           *label
	verify             *verifyTask
	active             *activeList
	devices            *deviceList
	cards              *fyne.Container
	lastSize           fyne.Size // minimum size of the cards at the last layout
	body               fyne.CanvasObject
	slot               *fyne.Container
}

func newOverview(s *env, st *streamsScreen, n *networkScreen, navigate func(link), connect func()) *overviewScreen {
	v := &overviewScreen{
		env: s, streams: st, network: n, issues: newIssueList(navigate),
		writes: newTimeChart("Writes", "write", "writes", theme.ColorNamePrimary),
		reads:  newTimeChart("Reads", "read", "reads", colorMuted),
		stored: newLabel("", theme.ColorNameForeground), used: newLabel("", theme.ColorNameForeground), free: newLabel("", theme.ColorNameForeground),
		forecast: newParagraph("", theme.ColorNameForeground), active: newActiveList(s.openStream), devices: newDeviceList(s.now),
	}
	v.verified, v.verify = newLabel("", theme.ColorNameForeground), newVerifyTask(s, "Verify all", v.render)
	for _, w := range []*label{v.stored, v.used, v.free, v.verified} {
		w.truncate = true
	}
	connectButton := newButton("Connect a device", connect)
	connectButton.Importance = widget.HighImportance
	v.welcome = container.NewStack(card(emptyState("No data yet",
		newParagraph("Enter this relay's address in an app. Its data appears here and syncs to your other devices.", colorMuted),
		hBoxLeft(connectButton),
	)))
	v.welcome.Hide()
	v.forecastRow = infoRow("Full in", 0, v.forecast)
	storage := vBox(0, infoRow("Entries", 0, v.stored), infoRow("On disk", 0, v.used), infoRow("Free", 0, v.free), v.forecastRow,
		newContainer(fixedHeight(buttonRowHeight), hBoxGrow(smallGap, 1, fixedWidth(infoLabelWidth, newLabel("Verified", colorMuted)), v.verified, v.verify.button)),
		v.verify.progressRow, v.verify.message)
	busy := padded(hBoxGrow(smallGap, 0, bold("Most active streams"), caption("writes in the last hour")), gap, 10)
	devices := padded(hBoxGrow(smallGap, 0, bold("Devices"), v.devices.summary), gap, 10)
	v.cards = vBox(gap,
		v.welcome,
		card(vBox(0, padded(bold("Needs attention"), gap, 10), widget.NewSeparator(), v.issues.content)),
		newContainer(twoColumns{}, card(v.writes.content), card(v.reads.content)),
		newContainer(twoColumns{}, section("Storage", storage), card(vBox(0, busy, widget.NewSeparator(), padded(v.active.content, smallGap, 6)))),
		card(vBox(0, devices, widget.NewSeparator(), v.devices.content)),
	)
	v.body = scrolled(v.cards)
	v.slot = container.NewStack(container.NewVBox(newLabel("Loading…", colorMuted)))
	return v
}

func (v *overviewScreen) title() string              { return "Overview" }
func (v *overviewScreen) content() fyne.CanvasObject { return v.slot }
func (v *overviewScreen) needsPolling() bool         { return false }

// load reads the activity and also loads the Streams and Network screens, whose data the
// overview uses.
func (v *overviewScreen) load(ctx context.Context) (func(), error) {
	activity, err := v.loadActivity(ctx)
	if err != nil {
		return nil, err
	}
	showStreams, err := v.streams.load(ctx)
	if err != nil {
		return nil, err
	}
	showNetwork, err := v.network.load(ctx)
	if err != nil {
		return nil, err
	}
	return func() {
		showStreams()
		showNetwork()
		v.active.show(v.streams.all)
		if !v.loaded {
			v.loaded = true
			v.slot.Objects = []fyne.CanvasObject{v.body}
			v.lastSize = fyne.Size{} // force a layout
		}
		v.show(activity)
	}, nil
}

func (v *overviewScreen) loadActivity(ctx context.Context) (console.Activity, error) {
	activity, err := v.env.console.Activity(ctx)
	if err != nil {
		return activity, fmt.Errorf("cannot load the activity: %w", err)
	}
	return activity, nil
}

func (v *overviewScreen) show(a console.Activity) {
	v.activity = a
	starts, writes, reads := make([]time.Time, len(a.Minutes)), make([]int, len(a.Minutes)), make([]int, len(a.Minutes))
	for i, m := range a.Minutes {
		starts[i], writes[i], reads[i] = m.Start, m.Writes, m.Reads
		v.minute = m.Start
	}
	v.writes.show(starts, writes)
	v.reads.show(starts, reads)
	v.devices.show(a.Devices)
	v.render()
}

// setStatus displays the relay's totals and issues.
func (v *overviewScreen) setStatus(o console.Overview, list []issue) {
	v.status = o
	v.issues.show(list)
	v.render()
}

// render updates the storage card and the layout.
func (v *overviewScreen) render() {
	o := v.status
	v.stored.set(fmt.Sprintf("%s in %s, %s", number(o.Entries), plural(o.Streams, "stream", "streams"), byteSize(o.Bytes)))
	v.used.set(byteSize(o.DiskUsed))
	v.free.set("unknown")
	if o.DiskFree > 0 {
		v.free.set(byteSize(o.DiskFree))
	}
	forecast := timeUntilFull(o.DiskFree, v.activity.Minutes, v.env.now().Sub(o.Started))
	v.forecast.set(sentence(forecast))
	v.forecastRow.Hidden = forecast == ""
	v.verified.set(lastVerified(o, v.env.now()))
	v.welcome.Hidden = o.Streams > 0
	// Each card redraws itself. Lay them out again only if their size changed.
	if size := v.cards.MinSize(); v.lastSize != size {
		v.lastSize = size
		v.slot.Refresh()
	}
}

// refreshTimes updates relative times and polls the activity, because reads send no change signal. A
// new minute triggers a full reload.
func (v *overviewScreen) refreshTimes() {
	if !v.loaded {
		return
	}
	v.devices.render()
	v.verified.set(lastVerified(v.status, v.env.now()))
	if v.env.now().Sub(v.minute) >= time.Minute {
		v.env.reload()
		return
	}
	v.env.runAsync(func(ctx context.Context) (func(), error) {
		activity, err := v.loadActivity(ctx)
		return func() { v.show(activity) }, err
	}, func(error) {}) // the next reload reports it
}

// lastVerified formats the time of the last full verification. The relay runs one shortly after
// startup and then daily.
func lastVerified(o console.Overview, now time.Time) string {
	if o.Checked.IsZero() {
		return "not yet"
	}
	return ago(o.Checked, now)
}

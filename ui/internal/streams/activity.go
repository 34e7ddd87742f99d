package streams

import (
	"context"
	"fmt"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"
	"github.com/dustin/go-humanize"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// activityPage is the Activity tab: writes and reads over time, totals and recent clients.
type activityPage struct {
	env *shell.Env

	writes, reads    *timeChart
	stored, verified *widgets.Label
	verify           *shell.VerifyTask
	clients          *clientList
	totals, content  *fyne.Container
	figures          fyne.CanvasObject // fills content once it has loaded
}

func newActivityPage(env *shell.Env) *activityPage {
	p := &activityPage{
		env:      env,
		writes:   newTimeChart("Writes", "write", "writes", theme.ColorNamePrimary),
		reads:    newTimeChart("Reads", "read", "reads", style.ColorMuted),
		stored:   widgets.Bold(""),
		verified: widgets.NewLabel("", style.ColorMuted),
		clients:  newClientList(env),
	}
	p.stored.Truncate = true
	p.verify = shell.NewVerifyTask(env, "Verify all", func() {
		p.totals.Refresh() // a card does not refresh its content
		p.content.Refresh()
	})
	p.totals = widgets.VBox(5, widgets.HBoxGrow(style.Gap, 0, p.stored, p.verified, p.verify.Button), p.verify.ProgressRow, p.verify.Message)
	clients := widgets.Padded(widgets.HBoxGrow(12, 1, widgets.Bold("Recent clients"), p.clients.summary), style.Gap, 10)
	p.figures = widgets.Scrolled(widgets.VBox(style.Gap,
		widgets.NewContainer(widgets.TwoColumns{}, widgets.Card(p.writes.content), widgets.Card(p.reads.content)),
		widgets.Card(widgets.Padded(p.totals, style.Gap, 10)),
		widgets.Card(widgets.VBox(0, clients, widget.NewSeparator(), p.clients.content)),
	))
	p.content = container.NewStack(widgets.Loading("activity"))
	return p
}

// load reads the figures off the UI thread and returns a function that displays them.
func (p *activityPage) load(ctx context.Context) (func(), error) {
	activity, err := p.env.Owner.Activity(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot load the activity: %w", err)
	}
	totals, err := p.env.Owner.Overview(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot load the totals: %w", err)
	}
	return func() { p.show(activity, totals) }, nil
}

func (p *activityPage) show(a admin.Activity, o admin.Overview) {
	starts, writes, reads := make([]time.Time, len(a.Minutes)), make([]int, len(a.Minutes)), make([]int, len(a.Minutes))
	for i, m := range a.Minutes {
		starts[i], writes[i], reads[i] = m.Start, m.Writes, m.Reads
	}
	p.writes.show(starts, writes, p.env.ActivityPeriod())
	p.reads.show(starts, reads, p.env.ActivityPeriod())
	p.clients.show(a.Devices)
	widgets.Swap(p.content, p.figures)

	p.stored.Set(format.Plural(o.Entries, "entry", "entries") + " in " + format.Plural(o.Streams, "stream", "streams") + ", " + humanize.Bytes(o.Bytes))
	verified := "Not verified yet" // the relay verifies shortly after startup and then daily
	switch {                       // the evidence is the last verification of all hash chains since the start
	case len(o.Damaged) > 0:
		verified = "Corrupt data found"
	case !o.Checked.IsZero():
		verified = "Verified " + format.Ago(o.Checked, p.env.Now())
	}
	if verified != p.verified.Text {
		p.verified.Set(verified)
		p.totals.Refresh() // the label's position depends on its width
	}
}

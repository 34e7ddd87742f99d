package streams

import (
	"context"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"github.com/dustin/go-humanize"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/streamlog"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// detail shows the selected stream: a line about it with its actions, its properties on request,
// and its log.
type detail struct {
	env      *shell.Env
	stream   admin.Stream
	shown    bool
	restarts restartCheck
	fetches  shell.Reloader

	refusedLink                   *widgets.Clickable // holds refused
	name, facts, behind, refused  *widgets.Label
	reset, lock, history, details *widgets.Button
	foldList                      *widgets.Button
	title                         *fyne.Container
	verify                        *shell.VerifyTask
	properties                    *properties
	log                           *streamlog.View
	view, content                 *fyne.Container
	placeholder                   fyne.CanvasObject
}

func newDetail(v *Screen) *detail {
	d := &detail{
		env:        v.env,
		name:       widgets.Title(""),
		facts:      widgets.NewLabel("", style.ColorMuted),
		behind:     widgets.NewLabel("", theme.ColorNamePrimary),
		refused:    widgets.NewLabel("", theme.ColorNameWarning),
		properties: newProperties(v.env),
	}
	d.name.TruncateMiddle = true

	d.fetches = shell.Reloader{RunAsync: v.env.RunAsync, Prepare: d.prepareFetches, OnDone: d.onFetchesDone}
	d.log = streamlog.New(v.env, d.render)
	d.verify = shell.NewVerifyTask(v.env, "Verify", func() { d.view.Refresh() })

	d.reset = widgets.NewButton("Reset view", d.log.ResetView)
	d.lock = widgets.NewButton("", d.log.ToggleLock)
	d.history = widgets.NewButton("History", func() {
		d.env.Navigate(shell.Link{To: shell.ToFolderHistory, Stream: d.stream.StreamRef})
	})
	d.details = widgets.NewButton("Details", d.toggleProperties)
	d.foldList = widgets.NewIconButton("", theme.ViewFullScreenIcon(), func() { v.foldList(!v.listCard.Hidden) })
	more := widgets.NewMenuButton(func() []*fyne.MenuItem { return d.actions(v) })
	d.title = widgets.Bar(widgets.HBox(style.SmallGap, d.reset, d.lock, d.history, d.details, d.foldList, more), d.name, d.facts, d.behind)

	d.refused.Truncate = true
	d.refusedLink = widgets.NewClickable(d.refused, func() {
		d.env.Navigate(shell.Link{To: shell.ToLastingRefusals, Stream: d.stream.StreamRef})
	})

	top := widgets.Padded(widgets.VBox(4, d.title, d.refusedLink, d.verify.ProgressRow, d.verify.Message), style.Gap, 4)
	d.view = widgets.NewContainer(detailLayout{}, top, d.properties.content, d.log.Content)
	d.placeholder = widgets.EmptyState(theme.ListIcon(), "No stream selected", "Select a stream to see its entries.", nil)
	d.content = container.NewStack(d.placeholder)
	return d
}

// actions returns the rare actions on the displayed stream.
func (d *detail) actions(v *Screen) []*fyne.MenuItem {
	s := d.stream
	hide := "Hide"
	if v.isHidden(&s) {
		hide = "Unhide"
	}

	items := []*fyne.MenuItem{
		widgets.NewMenuItem("Copy cursor", func() { fyne.CurrentApp().Clipboard().SetContent(admin.HeadCursor(s)) }),
		widgets.NewMenuItem("Check a cursor…", func() { newCursorChecker(d.env, s, v.nameByIdentity).open(d.content) }),
		widgets.NewMenuItem("Verify", d.verify.Button.OnTapped),
		widgets.NewMenuItem("Export…", func() { v.exportStream(s) }),
		widgets.NewMenuItem(hide, func() { v.toggleHidden(s) }),
	}
	if d.env.Erase != nil && s.Name != admin.RelayStream {
		items = append(items, widgets.NewMenuItem("Erase…", func() { d.env.Erase(d.env.Owner, s.StreamRef) }))
	}
	return items
}

// show displays a stream. If it is the current stream, the log keeps its place.
func (d *detail) show(s admin.Stream) {
	same := s.StreamRef == d.stream.StreamRef && s.Identity == d.stream.Identity && s.Head >= d.stream.Head
	wasShown := d.shown
	d.stream = s
	d.shown = true
	if !same {
		d.verify.SetStream(s.StreamRef)
		d.showStates(nil)
		d.properties.readers.Set("…")
	}

	if same && wasShown {
		d.log.Advance(s)
		if d.refusedLink.Visible() { // the relay signals the end of a refusal
			d.fetches.Reload()
		}
	} else {
		d.log.Open(s)
		d.fetches.Reload()
		d.restarts.reset(d.env)
	}

	d.restarts.add(s)
	d.render()
	widgets.Swap(d.content, d.view)
}

func (d *detail) clear() {
	d.closeLog()
	d.stream = admin.Stream{}
	widgets.Swap(d.content, d.placeholder)
}

// closeLog empties the pane until the next show. A verification continues.
func (d *detail) closeLog() {
	widgets.UnfocusWithin(d.view)
	d.shown = false
	d.log.Close()
	widgets.Swap(d.content, widgets.VBox(0))
}

func (d *detail) render() {
	if !d.shown {
		return
	}

	kind := d.log.Kind()
	d.name.Set(format.StreamName(d.stream.StreamRef))
	d.facts.Set(summarize(d.stream, kind))
	if d.properties.content.Visible() {
		d.properties.show(d.stream)
	}

	d.reset.Hidden = !d.log.HasView() || d.properties.content.Visible() // the smallest window has no room for all buttons
	d.history.Hidden = kind != streamlog.Folder || d.env.Folders == nil
	d.lock.Hidden = kind != streamlog.Encrypted
	d.lock.Text = "Unlock…"
	if d.log.Unlocked() {
		d.lock.Text = "Lock"
	}
	d.lock.Refresh() // before the title measures it
	d.title.Refresh()
	widgets.Relayout(d.view)
}

// summarize describes a stream in a few words.
func summarize(s admin.Stream, kind streamlog.Kind) string {
	var parts []string
	if s.Damage != "" {
		parts = append(parts, "corrupt")
	}
	if s.Space != format.DefaultSpace {
		parts = append(parts, "space "+s.Space)
	}
	parts = append(parts, string(kind), "head "+format.Number(s.Head))
	if s.Kind != admin.KindEvents {
		parts = append(parts, "epoch "+format.Number(s.Epoch))
	}
	parts = append(parts, humanize.Bytes(s.Bytes+s.BlobBytes))
	return strings.Join(parts, " · ")
}

func (d *detail) toggleProperties() {
	if d.properties.content.Visible() {
		d.properties.content.Hide()
		d.details.SetText("Details")
	} else {
		d.properties.content.Show()
		d.details.SetText("Hide details")
	}
	d.render()
}

// showLog folds the properties if they leave the log no room.
func (d *detail) showLog() {
	if d.log.Content.Hidden {
		d.toggleProperties()
	}
}

func (d *detail) prepareFetches() func(context.Context) (func(), error) {
	ref := d.stream.StreamRef
	return func(ctx context.Context) (func(), error) {
		fetches, err := d.env.Owner.Fetches(ctx, ref)
		return func() {
			if ref == d.stream.StreamRef {
				d.showStates(fetches)
				d.properties.showReaders(fetches)
			}
		}, err
	}
}

// showStates shows the readers that are not up to date.
func (d *detail) showStates(fetches []admin.Fetch) {
	d.behind.Set(format.Behind(fetches, d.env.Now()))
	d.refused.Set(format.Refused(fetches))
	d.refusedLink.Hidden = d.refused.Text == ""
	d.properties.showRefused(fetches)
}

func (d *detail) onFetchesDone(err error) {
	if err != nil {
		d.showStates(nil)
		d.properties.readers.Set(format.Error(err))
	}
	d.render()
}

// refreshTimes also reloads the readers, because a fetch sends no change signal.
func (d *detail) refreshTimes() {
	d.restarts.run(d.env, func() {
		if d.shown {
			d.log.Open(d.stream)
		}
	})
	if d.shown {
		d.fetches.Reload()
		d.log.RefreshTimes()
	}
}

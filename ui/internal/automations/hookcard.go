package automations

import (
	"cmp"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/internal/base/wording"
	"hearth/relay/admin"
	"hearth/relay/admin/render"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// maxRefusalLen is the number of characters shown of a refusal.
const maxRefusalLen = 400

// hookItem is a hook with the summary of its last event.
type hookItem struct {
	admin.Hook
	summary string
}

// hookCard shows one hook.
type hookCard struct {
	item                 hookItem
	name, event, summary *widgets.Label
	settings, refusal    *widgets.Paragraph
	rule, stream         *widgets.Button
	body                 *fyne.Container
	content              fyne.CanvasObject
}

func newHookCard(v *hookList) *hookCard {
	c := &hookCard{
		name: widgets.Bold(""), event: widgets.NewLabel("", theme.ColorNameForeground), summary: widgets.Mono(""),
		settings: widgets.NewParagraph("", style.ColorMuted), refusal: widgets.NewMessage(theme.ColorNameError),
	}
	c.name.Truncate, c.event.Truncate, c.summary.Truncate = true, true, true
	c.rule = widgets.NewButton("", func() { v.createRule(c.item.Ref(), cmp.Or(c.item.LastEvent.Type, c.item.Type)) })
	c.stream = widgets.NewButton("Show events", func() { v.env.Navigate(shell.Link{To: shell.ToStream, Stream: c.item.Ref()}) })
	remove := widgets.NewButton("Delete…", func() { v.confirmDelete(c.item.Hook) })
	c.body = widgets.VBox(style.SmallGap,
		widgets.VBox(2, c.name, c.settings),
		c.refusal,
		widgets.VBox(2, c.event, c.summary),
		widgets.HBoxGrow(style.SmallGap, 0, widgets.HBoxLeft(c.rule, c.stream), remove),
	)
	c.content = widgets.Card(widgets.Padded(c.body, style.Gap, 12))
	return c
}

// set shows h and reports whether it differs from the previous item.
func (c *hookCard) set(h hookItem, now time.Time) (changed bool) {
	changed, c.item = c.item != h, h
	c.name.Set(h.Name)
	c.settings.Set(describeHook(h.HookSpec))
	c.event.Set(describeHookEvent(h.LastEvent, now))
	c.summary.Set(h.summary)
	refusal := ""
	if r := h.LastRefusal; !r.At.IsZero() {
		refusal = "Last request refused, " + format.Ago(r.At, now) + ". " + wording.Sentence(render.Line(r.Message, maxRefusalLen))
	}
	c.refusal.SetOrHide(refusal)
	c.summary.Hidden, c.stream.Hidden = h.summary == "", h.LastEvent.At.IsZero()
	c.rule.Text = "Create a rule from this event"
	if h.LastEvent.At.IsZero() {
		c.rule.Text = "Create a rule…"
	}
	if changed {
		c.body.Refresh()
	}
	return changed
}

func describeHook(s admin.HookSpec) string {
	text := "Stream " + format.FullName(s.Ref()) + " · type "
	if from := cmp.Or(s.TypeField, s.TypeHeader); from != "" {
		text += "from " + from + ", else "
	}
	text += s.Type
	if from := cmp.Or(s.IDField, s.IDHeader); from != "" {
		text += " · ID from " + from
	}
	text += " · up to " + format.Plural(s.Rate, "request", "requests") + " per minute"
	if s.AllowHTTP {
		text += " · unencrypted HTTP allowed"
	}
	return text
}

func describeHookEvent(e admin.HookEvent, now time.Time) string {
	if e.At.IsZero() {
		return "Waiting for the first event"
	}
	text := "Last event: " + render.Line(e.Type, format.MaxTitleLen) + ", " + format.Ago(e.At, now)
	if e.Duplicate {
		text += " (a duplicate of event " + format.Number(e.Position) + ")"
	}
	return text
}

package automations

import (
	"context"
	"fmt"
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin"
	"hearth/relay/admin/jobs"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// hookPageSize is the number of hooks that "Show more" adds.
const hookPageSize = 25

// hookList lists the hooks, newest first, each with its last event or refusal.
type hookList struct {
	env        *shell.Env
	createRule func(stream admin.StreamRef, eventType string)
	reloader   *shell.Reloader
	limit      int // maximum number of cards

	cards         []*hookCard
	list, empty   *fyne.Container
	more          *widgets.Button
	loading, body fyne.CanvasObject
}

// newHookList returns the tab. It calls onLoad with the outcome of each reload, and
// createRule to open the rule form.
func newHookList(env *shell.Env, onLoad func(error), createRule func(stream admin.StreamRef, eventType string)) *hookList {
	v := &hookList{env: env, createRule: createRule, limit: hookPageSize, list: widgets.VBox(style.SmallGap)}
	v.reloader = &shell.Reloader{RunAsync: env.RunAsync, OnDone: onLoad, Prepare: func() func(context.Context) (func(), error) {
		limit := v.limit
		return func(ctx context.Context) (func(), error) { return v.load(ctx, limit) }
	}}
	v.more = widgets.NewButton("Show more", func() { v.limit += hookPageSize; v.reload() })
	v.empty = widgets.VBox(0, widgets.Card(widgets.EmptyState(theme.DownloadIcon(), "No hooks yet",
		"A hook is a URL for a script, a sensor or an app such as Grafana, which turns each request into an event for your rules.",
		widgets.NewButton("New hook…", v.create),
	)))
	v.empty.Hidden, v.more.Hidden = true, true
	v.loading = widgets.Loading("hooks")
	v.body = widgets.Scrolled(widgets.VBox(0, v.loading, v.empty, widgets.VBox(style.SmallGap, v.list, v.more)))
	return v
}

func (v *hookList) content() fyne.CanvasObject { return v.body }

func (v *hookList) reload() { v.reloader.Reload() }

// refreshTimes does nothing, because polling updates the times.
func (v *hookList) refreshTimes() {}

// create opens the dialog for a new hook.
func (v *hookList) create() { openHookDialog(v.env, widgets.WindowOf(v.body)) }

func (v *hookList) load(ctx context.Context, limit int) (func(), error) {
	hooks, err := v.env.Owner.ListHooks(ctx)
	if err != nil {
		return nil, fmt.Errorf("cannot list hooks: %w", err)
	}
	slices.Reverse(hooks)
	items := make([]hookItem, min(len(hooks), limit))
	for i := range items {
		items[i] = hookItem{hooks[i], v.summary(ctx, hooks[i])}
	}
	return func() { v.show(items, len(hooks) > limit) }, nil
}

// summary describes the content of a hook's last event. It is empty if the event cannot be
// read, because the hook must still be listed.
func (v *hookList) summary(ctx context.Context, h admin.Hook) string {
	position := h.LastEvent.Position
	if position == 0 {
		return ""
	}
	list, err := v.env.Owner.Events(ctx, h.Ref(), admin.EventQuery{Before: position + 1, Limit: 1, Scan: 1, Actor: "source:" + h.Name})
	if err != nil || len(list.Events) == 0 {
		return ""
	}
	return list.Events[0].Summary
}

func (v *hookList) show(items []hookItem, more bool) {
	v.loading.Hide()
	n := len(items)
	changed := n != len(v.cards) || v.empty.Hidden != (n > 0) || v.more.Hidden == more
	for len(v.cards) < n {
		c := newHookCard(v)
		v.cards = append(v.cards, c)
		v.list.Add(c.content)
	}
	v.cards, v.list.Objects = v.cards[:n], v.list.Objects[:n]
	for i, c := range v.cards {
		changed = c.set(items[i], v.env.Now()) || changed
	}
	v.empty.Hidden, v.more.Hidden = n > 0, !more
	if changed {
		v.body.Refresh()
	}
}

func (v *hookList) confirmDelete(hook admin.Hook) {
	w := widgets.WindowOf(v.body)
	text := "The URL of “" + hook.Name + "” stops working immediately. Its events and rules are kept."
	if jobs.Is(hook) {
		text = "The URL of “" + hook.Name + "” stops working immediately, and the job's rules are archived. Its events are kept."
	}

	shell.Confirm(w, "Delete this hook?", text, "Delete hook", func() {
		v.env.RunAsync(func(ctx context.Context) (func(), error) {
			if jobs.Is(hook) {
				return v.reload, jobs.Delete(ctx, v.env.Owner, hook)
			}
			return v.reload, v.env.Owner.DeleteHook(ctx, hook.Name)
		}, func(err error) { widgets.ShowError(w, "Cannot delete the hook", err) })
	})
}

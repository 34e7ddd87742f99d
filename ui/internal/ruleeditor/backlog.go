package ruleeditor

import (
	"context"

	"fyne.io/fyne/v2"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/widgets"
)

// ConfirmBacklog asks what to do with the events that wait for a disabled rule, if there are any.
// It ends by calling either enable or abort. The error is nil if the user has cancelled.
func ConfirmBacklog(env *shell.Env, w fyne.Window, q admin.BacklogQuery, enable func(), abort func(error)) {
	env.RunAsync(func(ctx context.Context) (func(), error) {
		backlog, err := env.Owner.RuleBacklog(ctx, q)
		empty := backlog.Events == 0 && !backlog.Partial
		if err == nil && empty {
			return enable, nil
		}
		return func() { askAboutBacklog(env, w, backlog, enable, abort) }, err
	}, abort)
}

func askAboutBacklog(env *shell.Env, w fyne.Window, backlog admin.Backlog, enable func(), abort func(error)) {
	title := format.Plural(backlog.Events, "event is waiting", "events are waiting")
	if backlog.Partial {
		title = "At least " + title
	}
	text := "“" + format.ShortenMiddle(backlog.Name, format.MaxTitleLen) + "” can catch up on what happened while it was off, " +
		"and run its action for each match. Or it can skip the waiting events and start from now."

	cancel := widgets.NewButton("Cancel", func() { abort(nil) })
	skip := func() {
		env.RunAsync(func(ctx context.Context) (func(), error) {
			return enable, env.Owner.SkipBacklog(ctx, backlog.RuleRef)
		}, abort)
	}

	other, preferred := widgets.NewButton("Catch up", enable), widgets.PrimaryButton("Start from now", skip)
	if backlog.CatchUp {
		other, preferred = widgets.NewButton("Start from now", skip), widgets.PrimaryButton("Catch up", enable)
	}
	d := widgets.ShowMessage(w, title, text, cancel, other, preferred)
	d.OnEscape = cancel.OnTapped
}

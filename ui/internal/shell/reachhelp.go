package shell

import (
	"cmp"
	"context"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin/computer"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// ReachHelp shows the advice for a linked relay that is out of reach, and a button that tries again.
type ReachHelp struct {
	Content fyne.CanvasObject // Update shows or hides it; the caller may put it into a frame

	env           *Env
	since, advice *widgets.Paragraph
	outcome       *widgets.Label // of the button
}

// NewReachHelp returns a ReachHelp in which other stands beside "Try again".
func NewReachHelp(env *Env, other *widgets.Button) *ReachHelp {
	h := &ReachHelp{
		env: env, since: widgets.NewParagraph("", style.ColorMuted),
		advice: widgets.NewParagraph("", theme.ColorNameForeground), outcome: widgets.NewLabel("", style.ColorMuted),
	}
	h.outcome.Truncate = true

	// The advice is last, so that its changes do not move the buttons.
	buttons := widgets.HBoxGrow(style.SmallGap, 2, widgets.NewButton("Try again", h.retry), other, h.outcome)
	h.Content = widgets.VBox(style.SmallGap, h.since, buttons, h.advice)
	return h
}

// Update shows the help only while a linked relay is out of reach.
func (h *ReachHelp) Update() {
	if h.env.Link == nil || h.env.Link.State().Status != computer.LinkUnreachable {
		h.outcome.Set("")
		h.Content.Hide()
		return
	}

	since := cmp.Or(h.env.State.OfflineSince, h.env.Now()) // zero until the status bar has noticed
	h.since.Set("No answer since " + format.DateTime(since) + ". Hearth keeps trying, and then syncs your changes.")
	h.advice.Set(h.env.Link.State().Advice)
	h.Content.Show()
}

func (h *ReachHelp) retry() {
	finish := func() {
		h.outcome.Set("No answer at " + h.env.Now().Format(time.TimeOnly))
		h.Update()
		h.env.Reload()
	}

	h.outcome.Set("Trying…")
	h.env.RunAsync(func(ctx context.Context) (func(), error) {
		h.env.Link.Retry(ctx)
		return finish, nil
	}, func(error) { finish() })
}

// NewRelayLostButton returns a button that calls [Env.RelayLost]. It is hidden if the program cannot restore.
func NewRelayLostButton(env *Env) *widgets.Button {
	b := widgets.NewButton("The relay is lost…", func() { env.RelayLost() })
	b.Hidden = env.RelayLost == nil
	return b
}

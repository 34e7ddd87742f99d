package actions

import "context"

// Limits in bytes, somewhat more than a desktop notification shows.
const (
	maxTitle = 250
	maxText  = 4000
)

// notifyAction sends the owner a notification.
type notifyAction struct {
	title, text textTemplate
}

func parseNotify(n node) action {
	n.allowOnly("title", "text")
	a := notifyAction{}
	if m := n.member("title"); m.present {
		a.title = m.text(false)
	}
	if m := n.member("text"); m.present || !n.member("title").present {
		a.text = m.text(false)
	}
	return a
}

func (n notifyAction) do(ctx context.Context, a *attempt) ([]byte, error) {
	title, err := n.title.evalString(a.vars)
	if err != nil {
		return nil, err
	}
	text, err := n.text.evalString(a.vars)
	if err != nil {
		return nil, err
	}
	if title = oneLine(title, maxTitle); title == "" {
		title = a.Run.Rule
	}
	caller := a.caller("notify")
	return nil, a.options.Notify(ctx, Notice{
		ID: a.idempotencyID("ntc_"), Ref: a.Run.Ref, Title: title, Text: cleanText(text, maxText), Actor: caller.Actor, Cause: *caller.Cause,
	})
}

// workerAction is executed by an external program, so it accepts any parameters.
type workerAction struct{}

func parseWorker(node) action { return workerAction{} }

func (workerAction) do(context.Context, *attempt) ([]byte, error) {
	return nil, permanentf("unknown_action", "action %s must be executed by a worker, not by the relay", Worker)
}

package actions

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"hearth/relay/reflex"
)

// Limits in bytes, somewhat more than a desktop notification shows.
const (
	maxTitle = 250
	maxText  = 4000
)

// notifyAction sends the owner a notification.
type notifyAction struct {
	title, text textTemplate
	channels    []string
}

func parseNotify(n node) action {
	n.allowOnly("title", "text", "channels")
	a := notifyAction{}
	if m := n.member("title"); m.present {
		a.title = m.text(false)
	}
	if m := n.member("text"); m.present || !n.member("title").present {
		a.text = m.text(false)
	}
	for _, m := range n.member("channels").list(maxChannels) {
		name := m.literal()
		if s := n.parser.settings; s != nil && name != "" && s.Channels[name] == (Channel{}) {
			m.fail("unknown_channel", "channel %.100q: %v", name, errUnknownChannel)
		}
		if !slices.Contains(a.channels, name) {
			a.channels = append(a.channels, name)
		}
	}
	return a
}

var errUnknownChannel = errors.New("not found; add it in Settings > Alerts or in settings.json")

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
	notice := Notice{
		ID: a.idempotencyID("ntc_"), Ref: a.Run.Ref, Title: title, Text: cleanText(text, maxText), Actor: caller.Actor, Cause: *caller.Cause,
	}
	if len(n.channels) == 0 {
		return nil, a.options.Notify(ctx, notice)
	}
	if err := n.deliver(ctx, a, notice); err != nil {
		return nil, err
	}
	return reflex.PlainJSON(map[string][]string{"channels": n.channels})
}

// deliver stores a notice and sends it to the channels that earlier attempts did not
// reach. A failing destination does not delay the others.
func (n notifyAction) deliver(ctx context.Context, a *attempt, notice Notice) error {
	a.mu.Lock()
	delivered := a.delivered[notice.ID]
	delete(a.delivered, notice.ID)
	a.mu.Unlock()

	errs := make([]error, len(n.channels))
	var requests sync.WaitGroup
	for i, name := range n.channels {
		switch channel, ok := a.settings.Channels[name]; {
		case slices.Contains(delivered, name):
		case ok:
			requests.Go(func() { errs[i] = a.Push(ctx, channel, notice.Title, notice.Text) })
		default:
			errs[i] = permanent("invalid_channel", errUnknownChannel)
		}
	}
	storeErr := a.options.Notify(ctx, notice)
	requests.Wait()

	var reached, messages []string
	merged := &Failure{Permanent: storeErr == nil}
	if storeErr != nil {
		messages = append(messages, storeErr.Error())
	}
	for i, err := range errs {
		if err == nil {
			reached = append(reached, n.channels[i])
			continue
		}
		messages = append(messages, fmt.Sprintf("channel %q: %v", n.channels[i], err))
		if f, ok := errors.AsType[*Failure](err); ok {
			merged.Reason, merged.Permanent, merged.After = f.Reason, merged.Permanent && f.Permanent, max(merged.After, f.After)
		}
	}
	if len(messages) == 0 {
		return nil
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	putEvicting(a.delivered, notice.ID, reached)
	merged.Err = errors.New(strings.Join(messages, "; "))
	return merged
}

// workerAction is executed by an external program, so it accepts any parameters.
type workerAction struct{}

func parseWorker(node) action { return workerAction{} }

func (workerAction) do(context.Context, *attempt) ([]byte, error) {
	return nil, permanentf("unknown_action", "action %s must be executed by a worker, not by the relay", Worker)
}

package actions

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"hearth/relay/automation"
	"hearth/relay/automation/rules"
)

const (
	// Limits in bytes, somewhat more than a desktop notification shows.
	maxTitle = 250
	maxText  = 4000

	// placeholder replaces an expression that fails.
	placeholder = "[unknown]"
)

// notifyAction sends the owner a notification.
type notifyAction struct {
	title, text, priority textTemplate
	channels              []string
}

func parseNotify(n node) action {
	n.allowOnly("title", "text", "channels", "priority")
	a := notifyAction{}
	if m := n.member("title"); m.present {
		a.title = m.text(false)
	}
	if m := n.member("text"); m.present {
		a.text = m.text(false)
	}
	if m := n.member("priority"); m.present {
		a.priority = m.priority()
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

var errUnknownChannel = errors.New("not found; add it in Settings > Alerts or with hearth channels add")

// priority parses a priority: a name, a number or an expression.
func (n node) priority() textTemplate {
	if number, ok := n.value.(rules.Number); ok {
		n.value = rules.Text(number)
	}
	t := n.text(false)
	if text, ok := n.value.(string); ok && !t.hasExpressions() {
		if _, err := parsePriority(text); err != nil {
			n.fail("unknown_word", "%v", err)
		}
	}
	return t
}

func (n notifyAction) do(ctx context.Context, a *attempt) ([]byte, error) {
	m := n.message(ctx, a)
	caller := a.caller("notify")
	notification := Notification{
		ID: a.idempotencyID("ntc_"), Ref: a.Run.Ref, Title: m.title, Text: clipText(m.text, maxText), Actor: caller.Actor, Cause: *caller.Cause,
	}
	if len(n.channels) == 0 {
		return nil, a.options.Notify(ctx, notification)
	}
	if err := a.deliver(ctx, notification, m, n.channels); err != nil {
		return nil, err
	}
	return automation.PlainJSON(map[string][]string{"channels": n.channels})
}

// message evaluates the parameters. It cannot fail, because a partial alert is better
// than none.
func (n notifyAction) message(ctx context.Context, a *attempt) message {
	title, titleErr := n.title.evalLenient(a.vars)
	text, textErr := n.text.evalLenient(a.vars)
	name, priorityErr := n.priority.evalString(a.vars)
	level, nameErr := parsePriority(name)
	if nameErr != nil && slices.ContainsFunc(n.priority.parts, part.readsSteps) {
		nameErr = permanent(automation.ReasonStepOutput, nameErr)
	}
	if err := cmp.Or(titleErr, textErr, priorityErr, nameErr); err != nil && a.options.Warn != nil {
		a.options.Warn(ctx, &a.Run, a.describeIncomplete(err))
	}

	title = cmp.Or(oneLine(title, maxTitle), a.Run.Rule)
	// For an absence, a text that repeats the title reads like a success. For a state, it
	// does not tell the start from the end.
	if a.Rule != nil && (len(n.text.parts) == 0 || text == title && a.Rule.Waits()) {
		text = a.describeFiring(ctx, time.Now())
	}
	return message{title: title, text: text, priority: level}
}

// describeIncomplete returns the warning for an error in an alert. Access keys see it, so it must not
// quote a response.
func (a *attempt) describeIncomplete(err error) string {
	if f, ok := errors.AsType[*Failure](err); ok && f.Reason == automation.ReasonStepOutput {
		return fmt.Sprintf("an expression in step %s that reads an earlier step failed; compare it with the run's output", a.step)
	}
	return oneLine(a.redactor.redact(err.Error()), maxExcerpt)
}

// evalLenient is like evalString, but replaces each failed expression with a placeholder.
// It also returns the first error.
func (t textTemplate) evalLenient(b rules.Bindings) (text string, first error) {
	var joined strings.Builder
	for _, p := range t.parts {
		s, err := textTemplate{path: t.path, parts: []part{p}}.evalString(b)
		if err != nil && first == nil {
			first = fmt.Errorf("%w; the alert shows %s", err, placeholder)
		}
		if err != nil {
			s = placeholder
		}
		joined.WriteString(s)
	}
	return joined.String(), first
}

// workerAction is executed by an external program, so it accepts any parameters.
type workerAction struct{}

func parseWorker(node) action { return workerAction{} }

func (workerAction) do(context.Context, *attempt) ([]byte, error) {
	return nil, permanentf("unknown_action", "action %s must be executed by a worker, not by the relay", Worker)
}

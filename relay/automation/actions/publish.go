package actions

import (
	"context"
	"errors"
	"time"

	"hearth/relay/automation"
	"hearth/relay/automation/rules"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// publishAction publishes an event.
type publishAction struct {
	stream string       // empty for the run's stream
	event  template     // an object with a type
	id     textTemplate // empty to derive it from the run
}

func parsePublish(n node) action {
	n.allowOnly("stream", "event", "id")
	a := publishAction{}
	if m := n.member("stream"); m.present {
		a.stream = m.literal()
		if _, err := protocol.ParseName(a.stream); err != nil && a.stream != "" {
			m.fail("stream", "%v", err)
		}
	}
	if m := n.member("id"); m.present {
		a.id = m.text(false)
	}
	a.event = n.member("event").event()
	return a
}

// event parses an event template: an object with a type, or a single expression.
func (n node) event() template {
	t := n.template(false)
	switch t := t.(type) {
	case objectTemplate:
		switch kind := t["type"].(type) {
		case constant:
			n.member("type").checkEventType(kind.value)
		case nil:
			n.member("type").expected("an event type")
		}
	case textTemplate:
		if len(t.parts) > 1 {
			n.expected("an object with a type")
		}
	default:
		n.expected("an object with a type")
	}
	return t
}

// checkEventType validates a literal event type.
func (n node) checkEventType(name any) {
	text, ok := name.(string)
	if !ok {
		n.expected("text")
		return
	}
	if store.IsReservedType(text) {
		n.fail("forbidden", "event type %q is reserved for the relay", text)
	}
	body, err := automation.PlainJSON(rules.Object{"type": text})
	if err == nil {
		_, err = automation.DecodePublication(body)
	}
	if r, ok := errors.AsType[*automation.Rejection](err); ok && len(r.Errors) > 0 {
		n.fail("event_type", "%s", r.Errors[0].Msg)
	}
}

func (p publishAction) do(ctx context.Context, a *attempt) ([]byte, error) {
	publication, err := p.publication(a)
	if err != nil {
		return nil, err
	}
	run := &a.Run
	stream := run.Ref.Name
	if p.stream == "" || p.stream == stream {
		publication.CorrelationID = run.Chain
	} else {
		stream = p.stream // chains do not span streams
	}
	done, err := a.options.Publish.Publish(ctx, a.caller("publish"), stream, publication)
	if err != nil {
		return nil, a.publishFailure(ctx, err)
	}
	return done[0].Outcome(), nil
}

// publication evaluates the event. Its ID is the same for all attempts.
func (p publishAction) publication(a *attempt) (automation.Publication, error) {
	event, err := p.event.eval(a.vars)
	if err != nil {
		return automation.Publication{}, err
	}
	id, err := p.id.evalString(a.vars)
	if err != nil {
		return automation.Publication{}, err
	}
	if id == "" {
		id = a.idempotencyID("evt_")
	}
	body, err := automation.PlainJSON(rules.Object{"event": event, "id": id})
	if err != nil {
		return automation.Publication{}, permanent(invalidParams, err)
	}
	publication, err := automation.DecodePublication(body)
	if err != nil {
		return publication, permanent(invalidParams, err)
	}
	return publication, nil
}

// publishFailure converts a Publish error.
func (a *attempt) publishFailure(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return err
	}
	r := automation.Reject(err)
	if r.Type == automation.Internal {
		a.options.Logger.Error("publish action failed", "stream", a.Run.Ref.Name, "run", a.Run.ID, "error", err)
	}
	const clientErrorClass = 4 // 4xx statuses
	return &Failure{
		Reason: string(r.Type), Permanent: r.Type.Status()/100 == clientErrorClass && r.Type != automation.RateLimited,
		After: time.Duration(r.Retry) * time.Second, Err: r,
	}
}

package engine

import (
	"encoding/json"
	"fmt"

	"hearth/relay/automation"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// envelope extends rules.Envelope with the raw event and its causation.
type envelope struct {
	rules.Envelope
	text  []byte                // event JSON
	cause *automation.Causation // optional
}

// readEnvelope parses an envelope but not its event, which most rules never need. The
// result aliases text.
func readEnvelope(text []byte) (*envelope, error) {
	stored, err := store.ReadEnvelope(text)
	if err != nil {
		return nil, err
	}
	e := &envelope{text: stored.Event}
	e.Seq, e.TS = stored.Seq, stored.TS.UnixMicro()
	if e.Type, err = store.Text(stored.Type); err != nil {
		return nil, fmt.Errorf("decoding type of event %d: %w", e.Seq, err)
	}
	if e.Chain, err = store.Text(stored.CorrelationID); err != nil {
		return nil, fmt.Errorf("decoding correlation ID of event %d: %w", e.Seq, err)
	}
	if string(stored.Causation) == "null" {
		return e, nil
	}
	if err := json.Unmarshal(stored.Causation, &e.cause); err != nil {
		return nil, fmt.Errorf("decoding causation of event %d: %w", e.Seq, err)
	}
	e.Depth = e.cause.Depth
	return e, nil
}

// parseEvent parses the event on first use.
func (e *envelope) parseEvent() (err error) {
	if e.Event == nil {
		if e.Event, err = rules.ReadEvent(e.text); err != nil {
			return fmt.Errorf("decoding event %d: %w", e.Seq, err)
		}
	}
	return nil
}

package reflex

import (
	"encoding/json"
	"errors"
	"fmt"
)

// Event is a JSON object with a type and any other fields.
type Event struct {
	Type string

	// JSON is the whole object, compacted, with the type first. Numbers and all strings
	// but the type keep their original spelling.
	JSON []byte
}

// MarshalJSON returns the event's JSON.
func (e Event) MarshalJSON() ([]byte, error) {
	if len(e.JSON) == 0 {
		return nil, errors.New("event has no JSON")
	}
	return e.JSON, nil
}

// UnmarshalJSON decodes an event served by the relay.
func (e *Event) UnmarshalJSON(data []byte) error {
	var head struct {
		Type string `json:"type"`
	}
	if err := json.Unmarshal(data, &head); err != nil {
		return fmt.Errorf("decode event: %w", err)
	}
	*e = Event{Type: head.Type, JSON: append([]byte(nil), data...)}
	return nil
}

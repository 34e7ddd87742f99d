package reflex

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"

	"hearth/relay/store"
)

// NewReservedEvent encodes one of the [ReservedEvents] for the store. members holds its
// fields other than the type. chain and cause are optional.
func NewReservedEvent(stream string, actor Actor, eventType string, members any, chain string, cause *Causation) (store.Fact, error) {
	origin, err := Origin(stream, actor, cause)
	if err != nil {
		return store.Fact{}, err
	}
	text, err := PlainJSON(members)
	if err != nil {
		return store.Fact{}, fmt.Errorf("encode %s event: %w", eventType, err)
	}
	return store.Fact{Origin: origin, Chain: chain, JSON: slices.Concat([]byte(`{"type":"`+eventType+`",`), text[1:])}, nil
}

// PlainJSON is like json.Marshal, but does not escape HTML characters.
func PlainJSON(v any) ([]byte, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	err := e.Encode(v)
	return bytes.TrimSuffix(b.Bytes(), []byte("\n")), err
}

package automation

import (
	"context"
	"encoding/json"
	"fmt"
	"sync"
	"time"

	"hearth/internal/base/cause"
	"hearth/relay/automation/eventschema"
	"hearth/relay/store"
)

// EventType is an event type with the schema that its events must satisfy.
type EventType struct {
	Name      string          `json:"name"`
	ChangedAt time.Time       `json:"changed_at"`
	Schema    json.RawMessage `json:"schema"`             // JSON Schema, draft 2020-12
	Warnings  []string        `json:"warnings,omitempty"` // probable mistakes in the schema; only in the response to a PUT
}

// Types lists the event types that have a schema in the caller's space, sorted by name.
func (s *Service) Types(ctx context.Context, c Caller) ([]EventType, error) {
	list, err := s.store.Types(ctx, c.Space)
	if err != nil {
		return nil, err
	}
	types := make([]EventType, len(list))
	for i, t := range list {
		types[i] = EventType{Name: t.Name, ChangedAt: t.ChangedAt, Schema: t.Schema}
	}
	return types, nil
}

// Type returns one event type, or a *store.UnknownTypeError.
func (s *Service) Type(ctx context.Context, c Caller, name string) (EventType, error) {
	types, err := s.Types(ctx, c)
	if err != nil {
		return EventType{}, err
	}
	for _, t := range types {
		if t.Name == name {
			return t, nil
		}
	}
	return EventType{}, &store.UnknownTypeError{Name: name}
}

// PutType sets an event type's schema. It applies only to events published afterwards.
// The caller must be the owner.
func (s *Service) PutType(ctx context.Context, c Caller, name string, schema []byte) error {
	if err := requireOwner(c); err != nil {
		return err
	}
	if err := checkType(name); err != nil {
		return err
	}
	if _, err := compileSchema(schema); err != nil {
		return err
	}
	defer s.schemas.invalidate(c.Space)
	return s.store.PutType(ctx, store.Type{Space: c.Space, Name: name, Schema: schema})
}

// DropType deletes an event type's schema. The caller must be the owner.
func (s *Service) DropType(ctx context.Context, c Caller, name string) error {
	if err := requireOwner(c); err != nil {
		return err
	}
	defer s.schemas.invalidate(c.Space)
	return s.store.DropType(ctx, c.Space, name)
}

func requireOwner(c Caller) error {
	if c.Owner {
		return nil
	}
	return &Rejection{Type: Forbidden, Cause: cause.OwnerOnly, Message: "only the relay's owner can change event schemas"}
}

// checkType rejects reserved and invalid event types.
func checkType(name string) error {
	switch {
	case store.IsReservedType(name):
		return &Rejection{
			Type:    Forbidden,
			Message: fmt.Sprintf("event type %q is reserved for the relay and cannot have a schema", name),
		}
	case !validType(name):
		return invalid("", fieldError(
			fmt.Sprintf("event type must be 1 to %d bytes of UTF-8 without control characters", MaxTypeName), badValue, "name"))
	}
	return nil
}

// maxCachedSpaces bounds the schema cache. Real relays have far fewer spaces, but a
// client can name any number.
const maxCachedSpaces = 1000

// schemaCache caches event schemas by space and type.
type schemaCache struct {
	store Store

	mu         sync.Mutex
	spaces     map[string]map[string]*schemaEntry
	generation uint64 // incremented by invalidate

	large sync.Mutex // held while validating a large event
}

const (
	// largeEventSize is the size above which events are validated one at a time. A parsed
	// event takes about 30 times its size in memory.
	largeEventSize = 64 << 10

	// maxValidatedSize is the maximum size of an event whose type has a schema, in bytes.
	maxValidatedSize = 2 << 20
)

// schemaEntry is a lazily compiled schema.
type schemaEntry struct {
	text []byte

	once   sync.Once
	schema *eventschema.Schema
	err    error
}

func (t *schemaEntry) compiled() (*eventschema.Schema, error) {
	t.once.Do(func() { t.schema, t.err = compileSchema(t.text) })
	return t.schema, t.err
}

// invalidate drops a space's cached schemas.
func (t *schemaCache) invalidate(space string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.spaces, space)
	t.generation++
}

// load returns a space's schemas by event type.
func (t *schemaCache) load(ctx context.Context, space string) (map[string]*schemaEntry, error) {
	t.mu.Lock()
	schemas, ok := t.spaces[space]
	generation := t.generation
	t.mu.Unlock()
	if ok {
		return schemas, nil
	}
	list, err := t.store.Types(ctx, space)
	if err != nil {
		return nil, err
	}
	schemas = make(map[string]*schemaEntry, len(list))
	for _, typ := range list {
		schemas[typ.Name] = &schemaEntry{text: typ.Schema}
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.generation == generation { // otherwise the list may already be stale
		if len(t.spaces) >= maxCachedSpaces {
			clear(t.spaces)
		}
		t.spaces[space] = schemas
	}
	return schemas, nil
}

// check validates the events whose types have a schema.
func (t *schemaCache) check(ctx context.Context, space string, p Publication) error {
	schemas, err := t.load(ctx, space)
	if err != nil || len(schemas) == 0 {
		return err
	}
	var errs []FieldError
	left := eventschema.MaxSteps // shared by all events; each byte adds one step
	for i, e := range p.Events {
		typ, ok := schemas[e.Event.Type]
		if !ok || len(errs) >= maxErrors {
			continue
		}
		if err := ctx.Err(); err != nil {
			return err
		}
		s, err := typ.compiled()
		if err != nil { // it compiled when it was stored, so report an internal error
			return fmt.Errorf("stored schema of event type %q is invalid: %s", e.Event.Type, err.Error())
		}
		if len(e.Event.JSON) > maxValidatedSize {
			return &Rejection{
				Type: TooLarge, Limit: maxValidatedSize,
				Message: fmt.Sprintf("an event whose type has a schema must be at most %d bytes, got %d", maxValidatedSize, len(e.Event.JSON)),
			}
		}
		found, steps := t.checkOne(s, e.Event.JSON, p.loc(i))
		errs = append(errs, found...)
		left += len(e.Event.JSON) - steps
		if left < 0 {
			errs = append(errs, fieldError("these events would take too long to check together; publish fewer at a time", badValue, p.loc(i)...))
			break
		}
	}
	if len(errs) == 0 {
		return nil
	}
	return invalid("", errs[:min(len(errs), maxErrors)]...)
}

// checkOne validates one event and returns the number of steps used.
func (t *schemaCache) checkOne(s *eventschema.Schema, event []byte, loc []string) (errs []FieldError, steps int) {
	if len(event) > largeEventSize {
		t.large.Lock()
		defer t.large.Unlock()
	}
	return validateEvent(s, event, loc)
}

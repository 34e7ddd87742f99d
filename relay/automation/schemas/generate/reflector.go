package main

import (
	"maps"
	"reflect"
	"slices"

	"github.com/invopop/jsonschema"

	"hearth/relay/automation"
	"hearth/relay/automation/rules"
)

// reflector derives schemas from Go types.
type reflector struct {
	base        jsonschema.Reflector
	definitions jsonschema.Definitions // the types seen so far, by name
}

// newReflector returns a reflector. If strict is set, its schemas forbid unknown fields.
func newReflector(strict bool) (*reflector, error) {
	r := &reflector{definitions: make(jsonschema.Definitions)}
	r.base = jsonschema.Reflector{Anonymous: true, AllowAdditionalProperties: !strict, Mapper: r.customSchema, Namer: schemaName}
	comments, err := goComments()
	r.base.CommentMap = comments
	return r, err
}

// publishedNames holds the schema names that differ from their Go names. Clients refer to them, so they stay.
var publishedNames = map[reflect.Type]string{
	reflect.TypeFor[automation.DryRunRequest](): "Rehearse",
	reflect.TypeFor[automation.DryRunResult]():  "Rehearsal",
	reflect.TypeFor[automation.StreamCorrupt](): "Damaged",
}

// schemaName returns the name under which the schemas publish t.
func schemaName(t reflect.Type) string {
	if name, ok := publishedNames[t]; ok {
		return name
	}
	return t.Name()
}

// reflect returns the schema of t, as a reference if t is a named type.
func (r *reflector) reflect(t reflect.Type) *jsonschema.Schema {
	schema := r.base.ReflectFromType(t)
	for name, definition := range schema.Definitions {
		if _, ok := r.definitions[name]; !ok {
			simplify(definition)
			r.definitions[name] = definition
			r.refine(name, definition)
		}
	}
	schema.Version, schema.Definitions = "", nil
	return schema
}

// oneOf returns a union of the types.
func (r *reflector) oneOf(types []reflect.Type) *jsonschema.Schema {
	if len(types) == 1 {
		return r.reflect(types[0])
	}
	schema := new(jsonschema.Schema)
	for _, t := range types {
		schema.OneOf = append(schema.OneOf, r.reflect(t))
	}
	return schema
}

// customSchema returns the schema of a type that reflection gets wrong, or nil.
func (r *reflector) customSchema(t reflect.Type) *jsonschema.Schema {
	switch t {
	case reflect.TypeFor[automation.Event]():
		return r.refer("Event", func() *jsonschema.Schema { return eventSchema(r.comment(t)) })
	case reflect.TypeFor[automation.Actor]():
		return r.refer("Actor", func() *jsonschema.Schema { return actorSchema(r) })
	case reflect.TypeFor[automation.RejectionType]():
		return enumeration(automation.RejectionTypes(), r.comment(t))
	case reflect.TypeFor[automation.BackupFailure]():
		return enumeration(automation.BackupFailures(), r.comment(t))
	case reflect.TypeFor[rules.Rule]():
		return r.embed("Rule", ruleSchema())
	case reflect.TypeFor[rules.Schedule]():
		return r.embed("Schedule", scheduleSchema())
	case reflect.TypeFor[uint64]():
		return &jsonschema.Schema{Type: "integer", Minimum: "0"}
	}
	return nil
}

// refer returns a reference to a definition, creating it on first use.
func (r *reflector) refer(name string, definition func() *jsonschema.Schema) *jsonschema.Schema {
	if _, ok := r.definitions[name]; !ok {
		r.definitions[name] = nil // the definition may be recursive
		r.definitions[name] = definition()
	}
	return &jsonschema.Schema{Ref: "#/$defs/" + name}
}

// comment returns the doc comment of t.
func (r *reflector) comment(t reflect.Type) string {
	return r.base.CommentMap[t.PkgPath()+"."+t.Name()]
}

// eventSchema returns the schema of a client's event: a type and any other fields.
func eventSchema(comment string) *jsonschema.Schema {
	maxLen, minLen := uint64(automation.MaxTypeName), uint64(1)
	properties := jsonschema.NewProperties()
	properties.Set("type", &jsonschema.Schema{
		Type: "string", MinLength: &minLen, MaxLength: &maxLen,
		Description: "The event type: any name that is not reserved for the relay.",
	})
	return &jsonschema.Schema{Type: "object", Description: comment, Properties: properties, Required: []string{"type"}}
}

// eventUnion returns a union of the events, each with a constant "type" as its first
// property.
func (r *reflector) eventUnion(events map[string]any) *jsonschema.Schema {
	schema := new(jsonschema.Schema)
	for _, eventType := range slices.Sorted(maps.Keys(events)) {
		t := reflect.TypeOf(events[eventType])
		schema.OneOf = append(schema.OneOf, r.reflect(t))
		event := r.definitions[schemaName(t)]
		properties := jsonschema.NewProperties()
		properties.Set("type", &jsonschema.Schema{Const: eventType})
		for p := event.Properties.Oldest(); p != nil; p = p.Next() {
			properties.Set(p.Key, p.Value)
		}
		event.Properties, event.Required = properties, slices.Insert(event.Required, 0, "type")
	}
	return schema
}

// either returns a schema in which the field name has the given value and the field null
// is null.
func either(name string, value any, null string) *jsonschema.Schema {
	properties := jsonschema.NewProperties()
	properties.Set(name, &jsonschema.Schema{Const: value})
	properties.Set(null, &jsonschema.Schema{Type: "null"})
	return &jsonschema.Schema{Properties: properties}
}

// enumeration returns the schema of a string enum.
func enumeration[T ~string](values []T, comment string) *jsonschema.Schema {
	schema := &jsonschema.Schema{Type: "string", Description: comment}
	for _, v := range values {
		schema.Enum = append(schema.Enum, v)
	}
	return schema
}

// simplify turns single-value enums into constants, and moves the description of a
// nullable property out of its oneOf.
func simplify(schema *jsonschema.Schema) {
	if schema.Properties == nil {
		return
	}
	for p := schema.Properties.Oldest(); p != nil; p = p.Next() {
		s := p.Value
		if len(s.Enum) == 1 {
			*s = jsonschema.Schema{Const: s.Enum[0]}
		}
		if len(s.OneOf) > 0 {
			s.Description, s.OneOf[0].Description = s.OneOf[0].Description, ""
		}
	}
}

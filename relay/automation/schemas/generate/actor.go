package main

import (
	"encoding/json"
	"maps"
	"slices"

	"github.com/invopop/jsonschema"

	"hearth/relay/automation"
)

// actorKinds lists the actor kinds and their definition names.
var actorKinds = []struct{ kind, name, description string }{
	{automation.User, "User", "A person."},
	{automation.Agent, "Agent", "A run's action."},
	{automation.ExternalAgent, "ExternalAgent", "An autonomous client, optionally acting for a person."},
	{automation.System, "System", "A relay component."},
	{automation.Source, "Source", "A device or program that reports events."},
}

// actorSchema returns a union of the actor kinds.
func actorSchema(r *reflector) *jsonschema.Schema {
	schema := &jsonschema.Schema{Description: "The author of an event or command."}
	for _, k := range actorKinds {
		schema.OneOf = append(schema.OneOf, r.refer(k.name, func() *jsonschema.Schema {
			required, optional := actorMembers(k.kind)
			one := uint64(1)
			properties := jsonschema.NewProperties()
			properties.Set("kind", &jsonschema.Schema{Const: k.kind})
			for _, name := range slices.Concat(required, optional) {
				member := &jsonschema.Schema{Type: "string", MinLength: &one}
				if name == "on_behalf_of" {
					member = &jsonschema.Schema{Ref: "#/$defs/User"}
				}
				properties.Set(name, member)
			}
			return &jsonschema.Schema{
				Type: "object", Description: k.description, Properties: properties, Required: append([]string{"kind"}, required...),
			}
		}))
	}
	return schema
}

// actorMembers returns the required and optional fields of an actor kind. It derives them
// from Actor.MarshalJSON by trying every combination of fields.
func actorMembers(kind string) (required, optional []string) {
	user := &automation.Actor{Kind: automation.User, ID: "id"}
	fill := []func(*automation.Actor){
		func(a *automation.Actor) { a.ID = "id" },
		func(a *automation.Actor) { a.Rule = "rule" },
		func(a *automation.Actor) { a.RunID = "run" },
		func(a *automation.Actor) { a.ClientID = "client" },
		func(a *automation.Actor) { a.Name = "name" },
		func(a *automation.Actor) { a.OnBehalfOf = user },
	}
	rendered, counts := 0, make(map[string]int)
	for selection := range 1 << len(fill) {
		actor := automation.Actor{Kind: kind}
		for i, f := range fill {
			if selection>>i&1 == 1 {
				f(&actor)
			}
		}
		text, err := json.Marshal(actor)
		if err != nil {
			continue
		}
		var members map[string]any
		if json.Unmarshal(text, &members) != nil {
			continue
		}
		rendered++
		for name := range members {
			counts[name]++
		}
	}
	delete(counts, "kind")
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		if counts[name] == rendered {
			required = append(required, name)
		} else {
			optional = append(optional, name)
		}
	}
	return required, optional
}

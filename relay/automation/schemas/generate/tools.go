package main

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/invopop/jsonschema"

	"hearth/relay/automation/eventmcp"
)

// toolsFile is the output path of the MCP tool schemas.
const toolsFile = "../eventmcp/" + eventmcp.SchemasFile

type toolSchemas struct {
	Input  *jsonschema.Schema `json:"input"`
	Output *jsonschema.Schema `json:"output"`
}

// tools returns the schemas of each MCP tool by name.
func tools() (map[string]toolSchemas, error) {
	all := make(map[string]toolSchemas)
	for _, t := range eventmcp.ToolTypes() {
		input, err := toolInput(t.Input)
		if err != nil {
			return nil, fmt.Errorf("tool %s: %w", t.Tool, err)
		}
		output, err := toolOutput(t.Output)
		if err != nil {
			return nil, fmt.Errorf("tool %s: %w", t.Tool, err)
		}
		all[t.Tool] = toolSchemas{input, output}
	}
	return all, nil
}

// toolInput returns a tool's argument schema. It is meant for language models, so
// references are inlined and optional fields are not nullable.
func toolInput(types []reflect.Type) (*jsonschema.Schema, error) {
	r, err := newReflector(true)
	if err != nil {
		return nil, err
	}
	input := &jsonschema.Schema{Type: "object", Properties: jsonschema.NewProperties(), AdditionalProperties: jsonschema.FalseSchema}
	for _, t := range types {
		r.reflect(t)
		definition := r.definitions[schemaName(t)]
		for p := definition.Properties.Oldest(); p != nil; p = p.Next() {
			if p.Key == "type" {
				continue // implied by the tool name
			}
			input.Properties.Set(p.Key, argumentSchema(r, p.Key, p.Value))
			if slices.Contains(definition.Required, p.Key) {
				input.Required = append(input.Required, p.Key)
			}
		}
	}
	return input, nil
}

// argumentSchema simplifies the schema of one argument.
func argumentSchema(r *reflector, name string, schema *jsonschema.Schema) *jsonschema.Schema {
	description := schema.Description
	if len(schema.OneOf) == 2 && schema.OneOf[1].Type == "null" {
		schema = schema.OneOf[0]
	}
	if at, ok := strings.CutPrefix(schema.Ref, "#/$defs/"); ok {
		schema = r.definitions[at]
	}
	if isDocumentField(name) && schema.Type != "string" {
		schema = &jsonschema.Schema{Type: "object"}
	}
	copied := *schema
	if description != "" {
		copied.Description = description
	}
	return &copied
}

// isDocumentField reports whether a field holds a document whose schema would dwarf the
// tool's. The tool's description explains such fields instead.
func isDocumentField(name string) bool {
	return name == "rule" || name == "schedule" || name == "provenance"
}

// toolOutput returns a tool's result schema with the definitions it uses.
func toolOutput(t reflect.Type) (*jsonschema.Schema, error) {
	r, err := newReflector(false)
	if err != nil {
		return nil, err
	}
	r.reflect(t)
	output := r.definitions[schemaName(t)]
	delete(r.definitions, schemaName(t))
	for _, definition := range append(slices.Collect(maps.Values(r.definitions)), output) {
		if definition.Properties == nil {
			continue
		}
		for p := definition.Properties.Oldest(); p != nil; p = p.Next() {
			if isDocumentField(p.Key) && p.Value.Type != "string" {
				p.Value = &jsonschema.Schema{Description: p.Value.Description}
			}
		}
	}
	used := make(jsonschema.Definitions)
	copyReferenced(r.definitions, used, output)
	if len(used) > 0 {
		output.Definitions = used
	}
	return output, nil
}

// copyReferenced copies the definitions that schema refers to, transitively.
func copyReferenced(from, to jsonschema.Definitions, schema *jsonschema.Schema) {
	if schema == nil {
		return
	}
	if name, ok := strings.CutPrefix(schema.Ref, "#/$defs/"); ok && to[name] == nil {
		to[name] = from[name]
		copyReferenced(from, to, from[name])
	}
	for _, part := range slices.Concat(schema.OneOf, schema.AnyOf, schema.AllOf, []*jsonschema.Schema{schema.Items, schema.AdditionalProperties}) {
		copyReferenced(from, to, part)
	}
	if schema.Properties != nil {
		for p := schema.Properties.Oldest(); p != nil; p = p.Next() {
			copyReferenced(from, to, p.Value)
		}
	}
}

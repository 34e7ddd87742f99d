package eventscmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"

	"hearth/app/internal/attach"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/relay/automation"
	"hearth/relay/automation/eventhttp"
)

// Types is the "hearth types" command group.
type Types struct {
	List   typesListCommand   `cmd:"" default:"withargs" help:"List the types that have a schema (default)."`
	Show   typesShowCommand   `cmd:"" help:"Print the schema of a type."`
	Add    typesAddCommand    `cmd:"" help:"Add or replace the schema of a type."`
	Delete typesDeleteCommand `cmd:"" help:"Delete the schema of a type."`
}

// Help returns the detailed help text.
func (Types) Help() string {
	return `If an event type has a JSON Schema (draft 2020-12), events that do not match it are rejected. Other types are not validated. A schema applies to new events in one space.

Examples:

  hearth types add temperature schema.json
  hearth types list
  hearth types show temperature`
}

type typesListCommand struct {
	attach.Flags
	JSON bool `help:"Print JSON."`
}

// Run lists the types that have a schema.
func (c typesListCommand) Run(ctx context.Context, out io.Writer) error {
	var list []eventhttp.TypeInfo
	if err := typeRequest(ctx, c.Flags, http.MethodGet, "", nil, &list); err != nil {
		return err
	}
	const empty = `No type has a schema. Add one with "hearth types add".`
	return terminal.PrintList(out, c.JSON, list, empty, "TYPE\tCHANGED", func(t io.Writer, info eventhttp.TypeInfo) {
		fmt.Fprintf(t, "%s\t%s\n", terminal.Printable(info.Name), terminal.FormatTime(info.ChangedAt))
	})
}

type typesShowCommand struct {
	attach.Flags
	Name string `arg:"" help:"Event type."`
}

// Run prints the schema of a type.
func (c typesShowCommand) Run(ctx context.Context, out io.Writer) error {
	var result automation.EventType
	if err := typeRequest(ctx, c.Flags, http.MethodGet, c.Name, nil, &result); err != nil {
		return err
	}
	return terminal.PrintJSON(out, result.Schema)
}

type typesAddCommand struct {
	attach.Flags
	Name string `arg:"" help:"Event type."`
	File string `arg:"" type:"path" help:"JSON Schema file, or - for standard input."`
}

// Run sets the schema of a type.
func (c typesAddCommand) Run(ctx context.Context, out io.Writer) error {
	schema, err := readSchema(c.File)
	if err != nil {
		return err
	}
	var result automation.EventType
	if err := typeRequest(ctx, c.Flags, http.MethodPut, c.Name, schema, &result); err != nil {
		return err
	}
	for _, warning := range result.Warnings {
		terminal.PrintWarning(os.Stderr, warning)
	}
	_, err = fmt.Fprintf(out, "events of type %s are now validated\n", terminal.Printable(c.Name))
	return err
}

type typesDeleteCommand struct {
	attach.Flags
	Name string `arg:"" help:"Event type."`
}

// Run deletes the schema of a type.
func (c typesDeleteCommand) Run(ctx context.Context, out io.Writer) error {
	if err := typeRequest(ctx, c.Flags, http.MethodDelete, c.Name, nil, new(eventhttp.DroppedType)); err != nil {
		return err
	}
	_, err := fmt.Fprintf(out, "events of type %s are no longer validated\n", terminal.Printable(c.Name))
	return err
}

// typeRequest sends a request for the named type, or for the list of types if name is
// empty, and decodes the response.
func typeRequest(ctx context.Context, f attach.Flags, method, name string, body []byte, into any) error {
	relay, err := f.Connect(ctx)
	if err != nil {
		return err
	}
	defer relay.Close()
	if method != http.MethodGet {
		relay = relay.AsOwner()
	}
	path := "/types"
	if name != "" {
		path += "/" + url.PathEscape(name)
	}
	data, _, err := relay.Do(ctx, method, path, body)
	if rejection, ok := errors.AsType[*automation.Rejection](err); ok && rejection.Type == automation.NotFound {
		return cause.WithHint(
			fmt.Errorf("type %q has no schema in space %q", name, relay.Space),
			`run "hearth types list" to see the types with a schema`,
		)
	}
	if err != nil {
		return attach.UserError(err)
	}
	return attach.DecodeResponse(data, into)
}

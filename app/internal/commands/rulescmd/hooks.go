package rulescmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"slices"
	"strings"

	"hearth/app/internal/config"
	"hearth/app/internal/server"
	"hearth/app/internal/terminal"
	"hearth/relay/admin"
)

// Hooks is the hooks command.
type Hooks struct {
	List   hooksListCommand   `cmd:"" default:"withargs" help:"List hooks (default)."`
	Add    hooksAddCommand    `cmd:"" help:"Create a hook and print its URL once."`
	Delete hooksDeleteCommand `cmd:"" help:"Delete a hook. Its events are kept."`
}

// Help returns the detailed help text.
func (Hooks) Help() string {
	return `A hook is a secret URL that publishes each request to one stream, with the payload under "data". A job can add /start, /fail or its exit status to the URL. The relay may be running or stopped.

--type-field and --id-field also read the query. --rate is also the largest burst.

Examples:

  hearth hooks add nightly --stream jobs --local
  hearth hooks add sonarr --stream media --type-field eventType
  hearth hooks add sensor --stream house --allow-http
  hearth hooks delete nightly`
}

type hooksAddCommand struct {
	config.FolderFlag
	Name       string  `arg:"" help:"Name of the sender."`
	Stream     string  `required:"" help:"Stream to publish to." placeholder:"STREAM"`
	Space      string  `help:"Space of the stream (default: default)." default:"default" placeholder:"SPACE"`
	Type       string  `help:"Event type for requests that have none (default: the hook's name)." placeholder:"TYPE"`
	TypeField  string  `help:"Payload field that holds the event type, such as status or alerts.0.status." placeholder:"FIELD"`
	TypeHeader string  `help:"Header that holds the event type." placeholder:"HEADER"`
	IDField    string  `help:"Payload field that holds the event ID. A repeated ID is a duplicate." placeholder:"FIELD"`
	IDHeader   string  `help:"Header that holds the event ID." placeholder:"HEADER"`
	Rate       *uint64 `help:"Maximum requests per minute (default: 600)." placeholder:"N"`
	AllowHTTP  bool    `help:"Accept unencrypted HTTP from the local network, for devices without TLS."`
	Local      bool    `help:"Print the URL for senders on this computer, also if the relay is shared."`
	JSON       bool    `help:"Print JSON."`
}

// Run creates a hook. Only the URL goes to standard output, so that scripts can capture it.
func (c hooksAddCommand) Run(ctx context.Context, out io.Writer) error {
	spec := admin.HookSpec{
		Name: c.Name, Space: c.Space, Stream: c.Stream, Type: c.Type, AllowHTTP: c.AllowHTTP,
		TypeField: c.TypeField, TypeHeader: c.TypeHeader, IDField: c.IDField, IDHeader: c.IDHeader,
	}
	switch {
	case c.Space == "":
		return errors.New("the space must not be empty")
	case c.Rate != nil && *c.Rate == 0:
		return errors.New("the rate must be at least 1 request per minute")
	case c.Rate != nil:
		spec.Rate = uint32(min(*c.Rate, math.MaxUint32))
	}
	return server.WithEditor(ctx, c.FolderFlag, server.Create, func(o server.Editor) error {
		hook, err := o.AddHook(ctx, spec)
		if err != nil {
			return err
		}

		if c.Local {
			hook.URL = hook.LocalURL
			hook.Notes = slices.DeleteFunc(hook.Notes, func(note string) bool { return note != admin.HookHTTPWarning })
		}
		return c.print(out, hook)
	})
}

func (c hooksAddCommand) print(out io.Writer, hook admin.NewHook) error {
	if c.JSON {
		if hook.AllowHTTP {
			fmt.Fprintln(os.Stderr, admin.HookHTTPWarning)
		}
		return terminal.PrintJSON(out, hook)
	}
	fmt.Fprintf(os.Stderr, "Added %s. Copy the URL now; it cannot be shown again.\n", terminal.DescribeHook(hook.Hook))
	for _, note := range hook.Notes {
		fmt.Fprintln(os.Stderr, note)
	}
	if local, _, _ := strings.Cut(hook.LocalURL, admin.HookPrefix); hook.LocalURL != hook.URL {
		fmt.Fprintf(os.Stderr, "Senders on this computer can use the same path at %s.\n", local)
	}
	_, err := fmt.Fprintln(out, hook.URL)
	return err
}

type hooksListCommand struct {
	config.FolderFlag
	JSON bool `help:"Print JSON."`
}

// Run lists the hooks.
func (c hooksListCommand) Run(ctx context.Context, out io.Writer) error {
	var hooks []admin.Hook
	err := server.WithReader(ctx, c.FolderFlag, server.Read, func(o admin.Reader) (err error) {
		hooks, err = o.ListHooks(ctx)
		return err
	})
	if err != nil {
		return err
	}
	const (
		empty  = `No hooks. Create one with "hearth hooks add NAME --stream STREAM".`
		header = "NAME\tSPACE\tSTREAM\tTYPE\tRATE\tPLAIN HTTP\tLAST REQUEST"
	)
	return terminal.PrintList(out, c.JSON, hooks, empty, header, func(t io.Writer, h admin.Hook) {
		plain := "-"
		if h.AllowHTTP {
			plain = "allowed"
		}
		fmt.Fprintf(t, "%s\t%s\t%s\t%s\t%d/min\t%s\t%s\n", terminal.Printable(h.Name), h.Space, h.Stream,
			terminal.Printable(h.Type), h.Rate, plain, terminal.Printable(lastHookRequest(h)))
	})
}

func lastHookRequest(h admin.Hook) string {
	switch e := h.LastEvent; {
	case !h.LastRefusal.At.IsZero():
		return terminal.FormatTime(h.LastRefusal.At) + " refused: " + h.LastRefusal.Message
	case e.At.IsZero():
		return "never"
	case e.Duplicate:
		return fmt.Sprintf("%s duplicate of event %d", terminal.FormatTime(e.At), e.Position)
	default:
		return terminal.FormatTime(e.At) + " published " + e.Type
	}
}

type hooksDeleteCommand struct {
	config.FolderFlag
	Name string `arg:"" help:"Name of the hook."`
}

// Run deletes a hook.
func (c hooksDeleteCommand) Run(ctx context.Context, out io.Writer) error {
	err := server.WithEditor(ctx, c.FolderFlag, server.Edit, func(o server.Editor) error { return o.DeleteHook(ctx, c.Name) })
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(out, "Deleted hook %s.\n", terminal.Printable(c.Name))
	return err
}

package rulescmd

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"hearth/app/internal/attach"
	"hearth/internal/base/cause"
	"hearth/relay/automation"
)

// clientFlags holds the flags that all commands in this package share.
type clientFlags struct{ attach.Flags }

// client adds the automation requests to a attach.Client.
type client struct{ *attach.Client }

// automationFlags adds a stream filter to clientFlags.
type automationFlags struct {
	clientFlags
	Stream string `help:"Stream name (default: all streams that rules watch or have watched)." placeholder:"STREAM"`
}

// withClient calls do with a client for the running relay and formats rejections for the
// user.
func (f clientFlags) withClient(ctx context.Context, do func(relay *client) error) error {
	relay, err := f.Connect(ctx)
	if err != nil {
		return err
	}
	defer relay.Close()
	return automationError(do(&client{relay}))
}

// asOwner returns a client that may change rules and schedules, and never reads hidden parameters
// as a placeholder.
func (r *client) asOwner() *client { return &client{r.AsOwner()} }

// get sends a GET request and decodes the JSON response.
func (r *client) get(ctx context.Context, path string, into any) (http.Header, error) {
	data, header, err := r.read(ctx, path)
	if err != nil {
		return nil, err
	}
	return header, attach.DecodeResponse(data, into)
}

// read sends a GET request. An administrator reads as the owner, who sees hidden parameters and
// errors. If the computer has just lost that right, it reads with its access key.
func (r *client) read(ctx context.Context, path string) ([]byte, http.Header, error) {
	if r.OnAdministrator {
		data, header, err := r.AsOwner().Do(ctx, http.MethodGet, path, nil)
		rejection, refused := errors.AsType[*automation.Rejection](err)
		if !refused || rejection.Type != automation.Forbidden {
			return data, header, err
		}
	}
	return r.Do(ctx, http.MethodGet, path, nil)
}

// listAll returns up to limit elements of a paginated list, and never nil. It uses a page size that
// every list endpoint accepts.
func listAll[T any](ctx context.Context, r *client, path string, q url.Values, limit int) ([]T, error) {
	all := []T{}
	for len(all) < limit {
		q.Set("limit", strconv.Itoa(min(limit-len(all), automation.DefaultRuns)))
		var page []T
		header, err := r.get(ctx, path+"?"+q.Encode(), &page)
		if err != nil {
			return nil, err
		}
		all = append(all, page...)
		before := attach.LinkParam(header, "next", "before")
		if before == "" {
			break
		}
		q.Set("before", before)
	}
	return all, nil
}

// sendCommand runs a command in a stream and decodes its outcome. Retries reuse the
// command ID, so the command runs only once.
func (r *client) sendCommand(ctx context.Context, stream string, command, outcome any) error {
	frame, err := automation.PlainJSON(struct {
		Type      string `json:"type"`
		CommandID string `json:"command_id"`
		Command   any    `json:"command"`
	}{"command", rand.Text(), command})
	if err != nil {
		return err
	}
	var result automation.CommandResult
	err = r.Retry(ctx, func() error {
		data, _, err := r.Do(ctx, http.MethodPost, attach.StreamPath(stream, "commands"), frame)
		if err != nil {
			return err
		}
		return attach.DecodeResponse(data, &result)
	})
	if err != nil {
		return err
	}
	return attach.DecodeResponse(result.Outcome, outcome)
}

// emptyMessage returns the text for an empty list of the given kind.
func (f automationFlags) emptyMessage(kind string) string {
	where := ""
	if f.Stream != "" {
		where = " in stream " + f.Stream
	}
	return fmt.Sprintf("No %s%s.", kind, where)
}

// ruleHead holds the rule fields that the commands need.
type ruleHead struct {
	Name        string   `json:"name"`
	Description string   `json:"description"`
	Streams     []string `json:"streams"`
	Enabled     bool     `json:"enabled"`
}

// streams returns the --stream value, or else all streams that rules watch or have
// watched, sorted by name. Runs and dead letters remain after a rule leaves a stream.
func (f automationFlags) streams(ctx context.Context, r *client) ([]string, error) {
	if f.Stream != "" {
		return []string{f.Stream}, nil
	}
	var streams []string
	_, err := r.get(ctx, "/watched-streams", &streams)
	return streams, err
}

// listPath returns the path of the runs or dead letters of the --stream value, or else of all streams.
func (f automationFlags) listPath(resource string) string {
	if f.Stream == "" {
		return "/" + resource
	}
	return attach.StreamPath(f.Stream, resource)
}

// singleStream returns the --stream value, or else the only stream the rule watches.
func (f automationFlags) singleStream(ctx context.Context, r *client, rule string) (string, error) {
	if f.Stream != "" {
		return f.Stream, nil
	}
	latest, err := r.rule(ctx, rule)
	if err != nil {
		return "", err
	}
	if len(latest.head.Streams) != 1 {
		return "", cause.WithHint(
			fmt.Errorf("rule %q watches several streams", rule),
			"choose one with --stream: "+strings.Join(latest.head.Streams, ", "),
		)
	}
	return latest.head.Streams[0], nil
}

// ruleVersion is a rule version with its decoded head.
type ruleVersion struct {
	automation.RuleVersion
	head ruleHead
}

// rule returns the latest version of a rule.
func (r *client) rule(ctx context.Context, name string) (latest ruleVersion, err error) {
	if _, err := r.get(ctx, rulePath(name), &latest.RuleVersion); err != nil {
		return latest, err
	}
	return latest, attach.DecodeResponse(latest.Rule, &latest.head)
}

func rulePath(name string) string { return "/rules/" + url.PathEscape(name) }

// listCommands maps an entity to the command suggested after a not-found error.
var listCommands = map[string]string{
	"rule": "hearth rules list", "schedule": "hearth schedules list", "run": "hearth runs list", "dead letter": "hearth rules dead-letters",
}

// automationError converts a rejection to a user-facing error with a hint.
func automationError(err error) error {
	rejection, ok := errors.AsType[*automation.Rejection](err)
	if !ok {
		return err
	}
	switch list := listCommands[rejection.Entity]; {
	case rejection.Type == automation.NotFound && list != "":
		return cause.WithHint(errors.New(rejection.Message), fmt.Sprintf("run %q to see what exists", list))
	case rejection.Type == automation.InvalidState:
		return errors.New(rejection.Message)
	}
	return attach.UserError(err)
}

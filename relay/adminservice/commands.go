package adminservice

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"slices"
	"strings"

	"hearth/relay/access"
	"hearth/relay/admin"
	"hearth/relay/automation"
	"hearth/relay/automation/rules"
)

// asOwner returns the caller that represents the owner in a space.
func asOwner(space string) automation.Caller {
	return automation.Caller{Space: space, Actor: automation.Actor{Kind: automation.User, ID: "owner"}, Owner: true}
}

// execute runs a command on a stream as the owner.
func (svc *Service) execute(ctx context.Context, in admin.StreamRef, command any) error {
	result := svc.relay.Automation.Do(ctx, asOwner(in.Space), in.Name, automation.Frame{CommandID: rand.Text(), Command: command})
	if result.Rejection != nil {
		return mapRejection(result.Rejection)
	}
	return nil
}

// mapRejection wraps a not_found rejection in admin.ErrNotFound.
func mapRejection(err error) error {
	if err != nil && automation.Reject(err).Type == automation.NotFound {
		return fmt.Errorf("%w: %w", admin.ErrNotFound, err)
	}
	return err
}

// draft is a rule or schedule entered by the user.
type draft struct {
	rules.Draft
	spec []byte // compact JSON, so that whitespace does not count toward the size limit

	schedule *draft // saved together with a rule; may be nil
}

// parseDrafts parses a text that holds at least one definition. The error is a
// *admin.TextError.
func parseDrafts(text string) ([]draft, error) {
	all, err := rules.Drafts([]byte(text))
	if textErr, ok := errors.AsType[*rules.TextError](err); ok {
		return nil, &admin.TextError{Mistakes: []admin.Mistake{{Line: textErr.Line, Reason: textErr.Msg}}}
	}
	if err != nil {
		return nil, err
	}
	drafts := make([]draft, len(all))
	for i, d := range all {
		compact := jsontext.Value(slices.Clone(d.JSON))
		if err := compact.Compact(); err != nil {
			return nil, &admin.TextError{Mistakes: []admin.Mistake{{Reason: err.Error()}}}
		}
		drafts[i] = draft{Draft: d, spec: compact}
	}
	return drafts, nil
}

// onlyDraft returns the first draft, or a *admin.TextError if there are more.
func onlyDraft(all []draft) (draft, error) {
	if len(all) > 1 {
		return draft{}, &admin.TextError{Mistakes: []admin.Mistake{{Line: all[1].Line(), Reason: "a second definition starts here: save one at a time"}}}
	}
	return all[0], nil
}

// toTextError converts a validation error to a *admin.TextError with line numbers.
// Other errors go through mapRejection.
func (d *draft) toTextError(err error) error {
	r := automation.Reject(err)
	if r.Type != automation.ValidationFailed || len(r.Errors) == 0 {
		return mapRejection(err)
	}
	textErr := new(admin.TextError)
	for _, e := range r.Errors {
		loc := e.Loc
		for len(loc) > 0 && slices.Contains([]string{"command", "rule", "schedule"}, loc[0]) { // strip the command envelope
			loc = loc[1:]
		}
		textErr.Mistakes = append(textErr.Mistakes, admin.Mistake{Line: d.Line(loc...), Place: strings.Join(loc, "."), Reason: e.Msg})
	}
	return textErr
}

// targetStream returns the stream that takes the command to save the draft: the first of
// streams, or else in. The error is a *admin.TextError.
func (d *draft) targetStream(in admin.StreamRef, streams []string) (admin.StreamRef, error) {
	in.Space = cmp.Or(in.Space, access.DefaultSpace)
	if len(streams) > 0 {
		in.Name = streams[0]
	}
	if in.Name == "" {
		return in, &admin.TextError{Mistakes: []admin.Mistake{{
			Line: d.Line(), Place: "streams", Reason: `required: list stream names, such as ["home"]`,
		}}}
	}
	return in, nil
}

// commandStream returns the stream that takes commands for a stored rule or schedule: the
// first one listed. Stored definitions always list one.
func commandStream(space string, streams []string) admin.StreamRef {
	in := admin.StreamRef{Space: space}
	if len(streams) > 0 {
		in.Name = streams[0]
	}
	return in
}

// indentJSON indents text, or returns it unchanged if it is invalid.
func indentJSON(text []byte) string {
	var b bytes.Buffer
	if json.Indent(&b, text, "", "  ") != nil {
		return string(text)
	}
	return b.String()
}

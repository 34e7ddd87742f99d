package automation_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"strings"
	"testing"

	"hearth/relay/access"
	"hearth/relay/automation"
	"hearth/relay/guard"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// Each error, wrapped or not, maps to a stable rejection that leaks no internal details.
func TestReject(t *testing.T) {
	ref := store.Ref{Space: "default", Name: "notes"}
	for _, c := range []struct {
		err     error
		status  int
		want    string // without the message
		message string
	}{
		{&store.NotFoundError{Ref: ref}, 404, `{"type":"not_found","entity":"stream","id":"notes"}`, "notes"},
		{&store.NotFoundError{Ref: ref, Seq: 7}, 404, `{"type":"not_found","entity":"event","id":"7"}`, "7"},
		{&store.NotFoundError{Ref: ref, ID: "a"}, 404, `{"type":"not_found","entity":"event","id":"a"}`, "a"},
		{&store.UnknownChainError{Ref: ref, ID: "a"}, 404, `{"type":"not_found","entity":"chain","id":"a"}`, "chain"},
		{&store.UnknownTypeError{Name: "x"}, 404, `{"type":"not_found","entity":"event type","id":"x"}`, "x"},
		{&store.NotFirstError{Ref: ref, ID: "b", Chain: "a"}, 422, `{"type":"validation_failed","errors":[{"loc":["correlation_id"],"type":"value_error"}]}`, `"a"`},
		{&store.WrongKindError{Ref: ref}, 409, `{"type":"invalid_state"}`, "opaque"},
		{&store.TooManyTypesError{}, 409, `{"type":"invalid_state"}`, "1000"},
		{&store.CorruptError{Ref: ref, Seq: 9, Reason: "rust"}, 500, `{"type":"internal"}`, "verify --repair"},
		{&store.FullError{Err: fs.ErrClosed}, 507, `{"type":"storage_full"}`, "disk"},
		{store.ErrClosed, 503, `{"type":"busy","retry":5}`, "stopping"},
		{guard.ErrBusy, 503, `{"type":"busy","retry":5}`, "again"},
		{&guard.TooLargeError{Limit: 16}, 413, `{"type":"too_large","limit":16}`, "16"},
		{&guard.BodyError{Err: fs.ErrClosed}, 422, `{"type":"validation_failed","errors":[{"loc":[],"type":"value_error"}]}`, "incomplete"},
		{&guard.RefusedError{Code: protocol.HostRefused, Message: "elsewhere"}, 403, `{"type":"forbidden"}`, "elsewhere"},
		{&access.UnauthorizedError{Reason: "no key"}, 401, `{"type":"unauthorized"}`, "no key"},
		{&access.ForbiddenError{Reason: "not here"}, 403, `{"type":"forbidden"}`, "not here"},
		{&protocol.NameError{Text: "No"}, 422, `{"type":"validation_failed","errors":[{"loc":[],"type":"value_error"}]}`, "No"},
		{&automation.Rejection{Type: automation.DepthExceeded, Message: "deep", Depth: 9, Limit: 8}, 422, `{"type":"depth_exceeded","depth":9,"limit":8}`, "deep"},
		{errors.New("a secret"), 500, `{"type":"internal"}`, "log"},
	} {
		for _, err := range []error{c.err, fmt.Errorf("wrapped: %w", c.err)} {
			r := automation.Reject(err)
			if !strings.Contains(r.Message, c.message) || strings.Contains(r.Message, "secret") || strings.Contains(r.Message, "rust") {
				t.Errorf("%v: unexpected message %q", err, r.Message)
			}
			if got := r.Type.Status(); got != c.status {
				t.Errorf("%v: got status %d, want %d", err, got, c.status)
			}
			r.Message = ""
			for i := range r.Errors {
				r.Errors[i].Msg = ""
			}
			text, _ := json.Marshal(r)
			if got := strings.NewReplacer(`,"message":""`, "", `,"msg":""`, "").Replace(string(text)); got != c.want {
				t.Errorf("%v: got %s, want %s", err, got, c.want)
			}
		}
	}
}

func TestStatuses(t *testing.T) {
	for _, reason := range automation.RejectionTypes() {
		if status := reason.Status(); status < 400 || status > 599 {
			t.Errorf("%s: got status %d, want 4xx or 5xx", reason, status)
		}
	}
	if status := automation.RejectionType("new").Status(); status != 500 {
		t.Errorf("unknown type: got status %d, want 500", status)
	}
}

package overview

import (
	"slices"
	"strings"
	"testing"

	"hearth/relay/admin"
	"hearth/relay/protocol"
)

func TestOneIssueForEachCause(t *testing.T) {
	refused := func(device, stream string, code protocol.Code) admin.Fetch {
		return admin.Fetch{Space: "default", Name: stream, KeyID: device, Device: device, Refusal: &admin.Refusal{Code: code, Position: 12}}
	}
	stuck := refused("Kiosk", "menu", "epoch_behind")
	stuck.Refusal.Action = admin.ActionRead
	missing := []admin.Fetch{
		refused("Laptop", "notes", "cursor_ahead"),
		refused("Laptop", "tasks", "stream_not_found"),
		refused("Phone", "notes", "cursor_diverged"),
		refused("Tablet", "tasks", "stream_replaced"),
	}
	h := Health{KeyID: "Phone", Fetches: append(slices.Clone(missing), stuck, refused("", "notes", "cursor_ahead"))}

	issues := h.Issues()
	if len(issues) != 2 {
		t.Fatalf("got %+v, want two issues", issues)
	}
	for i, want := range []struct {
		title, scope string
		details      []admin.Fetch
	}{
		{"Some data on 3 devices is missing from the relay.", "“notes”, “tasks” on Laptop, Tablet, this computer.", missing},
		{"An app on Kiosk needs an update.", "Not syncing: “menu”.", []admin.Fetch{stuck}},
	} {
		text := issues[i].Title + " " + issues[i].Advice
		if issues[i].Title != want.title || !strings.HasSuffix(text, want.scope) || strings.ContainsAny(text, "_12") {
			t.Errorf("got %q, want %q and %q, and neither a code nor a position", text, want.title, want.scope)
		}

		details := slices.DeleteFunc(slices.Clone(h.Fetches), func(f admin.Fetch) bool { return !issues[i].Link.Selects(f) })
		if !slices.Equal(details, want.details) {
			t.Errorf("%q leads to %+v", text, details)
		}
	}
}

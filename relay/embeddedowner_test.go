package relay_test

import (
	"net/http/httptest"
	"strings"
	"testing"

	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/relay/adminhttp"
	"hearth/relay/adminservice"
	"hearth/relay/relaytest"
)

func TestEmbeddedRelayRefusesSettings(t *testing.T) {
	ctx := t.Context()
	r := relaytest.Start(t, t.TempDir())
	server := httptest.NewServer(r.Relay)
	defer server.Close()
	client := adminhttp.NewClient(adminhttp.At(server.URL, r.OwnerToken()))
	defer client.Close()

	for way, owner := range map[string]admin.Owner{"direct": r.Owner(), "http": client} {
		_, readErr := owner.Settings(ctx)
		_, changeErr := owner.Change(ctx, admin.Change{})
		_, networkErr := owner.Neighbourhood(ctx)
		offsiteErr := owner.ChangeOffsite(ctx, admin.OffsiteChange{})
		for i, err := range []error{readErr, changeErr, networkErr, offsiteErr} {
			if err == nil || !strings.Contains(err.Error(), "embedded in another program") {
				t.Errorf("%s, call %d: got %v, want a refusal", way, i, err)
			}
		}
	}

	if list := adminservice.Problems(ctx, r.Owner()); list.Has(problem.DatabaseFailing) {
		t.Errorf("the refusals count as failures: %v", list)
	}
}

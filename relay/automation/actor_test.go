package automation_test

import (
	"encoding/json"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/relay/automation"
)

func TestActorRoundTrip(t *testing.T) {
	for _, c := range []struct {
		actor       automation.Actor
		json        string
		participant string
	}{
		{automation.Actor{Kind: automation.User, ID: "anna"}, `{"kind":"user","id":"anna"}`, "user:anna"},
		{automation.Actor{Kind: automation.User, ID: "anna", Name: "Anna"}, `{"kind":"user","id":"anna","name":"Anna"}`, "user:anna"},
		{
			automation.Actor{Kind: automation.Agent, Rule: "cold", RunID: "fir_1", Name: "heat"},
			`{"kind":"agent","rule":"cold","run_id":"fir_1","name":"heat"}`, "agent:fir_1",
		},
		{automation.Actor{Kind: automation.ExternalAgent, ClientID: "c"}, `{"kind":"external_agent","client_id":"c"}`, "external_agent:c"},
		{
			automation.Actor{Kind: automation.ExternalAgent, ClientID: "c", Name: "C", OnBehalfOf: &automation.Actor{Kind: automation.User, ID: "anna"}},
			`{"kind":"external_agent","client_id":"c","name":"C","on_behalf_of":{"kind":"user","id":"anna"}}`, "external_agent:c",
		},
		{automation.Actor{Kind: automation.System, Name: "relay"}, `{"kind":"system","name":"relay"}`, "system:relay"},
		{automation.Actor{Kind: automation.Source, Name: "key_1"}, `{"kind":"source","name":"key_1"}`, "source:key_1"},
	} {
		got, err := json.Marshal(c.actor)
		if err != nil || string(got) != c.json {
			t.Errorf("Marshal(%+v) = %s, %v; want %s", c.actor, got, err, c.json)
		}
		if got := c.actor.Participant(); got != c.participant {
			t.Errorf("%s: unexpected participant %q", c.json, got)
		}
		var back automation.Actor
		if err := json.Unmarshal([]byte(c.json), &back); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(c.actor, back); diff != "" {
			t.Errorf("%s (-want +got):\n%s", c.json, diff)
		}
	}
}

func TestMarshalInvalidActor(t *testing.T) {
	for _, a := range []automation.Actor{
		{},
		{Kind: "robot", Name: "r"},
		{Kind: automation.User},
		{Kind: automation.User, ID: "anna", Rule: "r"},
		{Kind: automation.Agent, Rule: "r", RunID: "1"},
		{Kind: automation.ExternalAgent, Name: "c"},
		{Kind: automation.ExternalAgent, ClientID: "c", OnBehalfOf: &automation.Actor{Kind: automation.System, Name: "s"}},
		{Kind: automation.System},
		{Kind: automation.Source, Name: "s", ID: "i"},
	} {
		if text, err := json.Marshal(a); err == nil {
			t.Errorf("Marshal(%+v) = %s, want an error", a, text)
		}
	}
}

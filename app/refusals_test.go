package main

import (
	"strings"
	"testing"

	"hearth/app/internal/commands/statuscmd"
	"hearth/internal/base/cause"
	"hearth/relay/admin"
)

func TestRefusalTextSpeaksToTheOwner(t *testing.T) {
	const message = "unknown key: correct it, or ask the relay's owner for a new key"
	r := statuscmd.NewRefusalJSON(admin.Refusal{Code: "unauthorized", Cause: cause.UnknownKey, Message: message}, nil, "")
	if got := r.String(); !strings.Contains(got, "Reason: unknown key.\n") {
		t.Errorf("got the text %q", got)
	}
	if r.Message != message || !strings.Contains(r.Cause, message) {
		t.Errorf("the JSON has the message %q and the cause %q", r.Message, r.Cause)
	}
}

package eventhttp

import (
	"hearth/relay/access"
	"hearth/relay/automation"
)

// RunHeader names the run on whose behalf a client publishes or sends a command, as
// "stream/run_id".
const RunHeader = "Hearth-Run"

// caller returns the identity for a write, taking RunHeader into account.
func (x *request) caller() (automation.Caller, error) {
	c := callerOf(x.client)
	run := x.r.Header.Get(RunHeader)
	if run == "" {
		return c, nil
	}
	return x.handler.options.Service.ActFor(x.r.Context(), c, x.stream, run)
}

// callerOf returns a client's identity. The owner and keyless clients are users; a key
// identifies a device or program.
func callerOf(v access.Client) automation.Caller {
	c := automation.Caller{Space: v.Space, Owner: v.Owner, Key: v.Key, ReadOnly: v.Grant.ReadOnly(), Browses: v.Browses()}
	switch {
	case v.Owner:
		c.Actor = automation.Actor{Kind: automation.User, ID: "owner"}
	case v.Key != "":
		c.Actor = automation.Actor{Kind: automation.Source, Name: v.Key}
	default:
		c.Actor = automation.Actor{Kind: automation.User, ID: "local"}
	}
	return c
}

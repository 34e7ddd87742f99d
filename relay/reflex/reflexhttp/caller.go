package reflexhttp

import (
	"hearth/relay/access"
	"hearth/relay/reflex"
)

// RunHeader names the run on whose behalf a client publishes or sends a command, as
// "stream/run_id".
const RunHeader = "Hearth-Run"

// caller returns the identity for a write, taking RunHeader into account.
func (x *request) caller() (reflex.Caller, error) {
	c := callerOf(x.client)
	run := x.r.Header.Get(RunHeader)
	if run == "" {
		return c, nil
	}
	return x.handler.options.Service.ActFor(x.r.Context(), c, x.stream, run)
}

// callerOf returns a client's identity. The owner and keyless clients are users; a key
// identifies a device or program.
func callerOf(v access.Client) reflex.Caller {
	c := reflex.Caller{Space: v.Space, Owner: v.Owner, Key: v.Key, ReadOnly: v.Grant.ReadOnly()}
	switch {
	case v.Owner:
		c.Actor = reflex.Actor{Kind: reflex.User, ID: "owner"}
	case v.Key != "":
		c.Actor = reflex.Actor{Kind: reflex.Source, Name: v.Key}
	default:
		c.Actor = reflex.Actor{Kind: reflex.User, ID: "local"}
	}
	return c
}

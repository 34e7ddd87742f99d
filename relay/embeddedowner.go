package relay

import (
	"context"
	"net/http"

	"hearth/relay/admin"
	"hearth/relay/adminhttp"
)

// errEmbedded is a refusal, so that it does not count as a failure of the relay.
var errEmbedded = &adminhttp.Refusal{
	Status:  http.StatusConflict,
	Code:    "embedded",
	Message: "this relay is embedded in another program, which manages its settings and its network",
}

// embeddedOwner refuses the operations that need the program around a relay.
type embeddedOwner struct{ admin.Service }

func (embeddedOwner) Neighbourhood(context.Context) (admin.Neighbourhood, error) {
	return admin.Neighbourhood{}, errEmbedded
}

func (embeddedOwner) SelfTest(context.Context) ([]admin.Check, error) {
	return nil, errEmbedded
}

func (embeddedOwner) Ask(context.Context, string) (admin.Check, error) {
	return admin.Check{}, errEmbedded
}

func (embeddedOwner) Settings(context.Context) (admin.Values, error) {
	return admin.Values{}, errEmbedded
}

func (embeddedOwner) Change(context.Context, admin.Change) (string, error) {
	return "", errEmbedded
}

func (embeddedOwner) Log(context.Context) ([]admin.LogLine, error) {
	return nil, errEmbedded
}

func (embeddedOwner) Resources(context.Context) (admin.Resources, error) {
	return admin.Resources{}, errEmbedded
}

func (embeddedOwner) ChangeResources(context.Context, admin.ResourceChange) error {
	return errEmbedded
}

func (embeddedOwner) ChangeOffsite(context.Context, admin.OffsiteChange) error {
	return errEmbedded
}

package eventhttp

import (
	"context"
	"net/http"
	"time"

	"hearth/relay/automation"
	"hearth/relay/automation/eventschema"
	"hearth/relay/httpkit"
)

// TypeInfo summarizes an event type that has a schema.
type TypeInfo struct {
	Name      string    `json:"name"`
	ChangedAt time.Time `json:"changed_at"`
}

// DroppedType names the event type whose schema was deleted.
type DroppedType struct {
	Name string `json:"name"`
}

// types lists the event types that have a schema.
func (x *request) types() error {
	list, err := readTypes(x, x.handler.options.Service.Types)
	if err != nil {
		return err
	}
	items := make([]TypeInfo, len(list))
	for i, t := range list {
		items[i] = TypeInfo{t.Name, t.ChangedAt}
	}
	return x.respondLarge(items)
}

// getType responds with a type and its schema.
func (x *request) getType() error {
	t, err := readTypes(x, func(ctx context.Context, c automation.Caller) (automation.EventType, error) {
		return x.handler.options.Service.Type(ctx, c, x.name)
	})
	if err != nil {
		return err
	}
	if x.r.Method == http.MethodPut {
		t.Warnings = eventschema.Warnings(t.Schema)
	}
	return x.respondLarge(t)
}

// readTypes calls read within the page budget, because it loads all schemas of the space.
func readTypes[T any](x *request, read func(context.Context, automation.Caller) (T, error)) (T, error) {
	ctx := x.r.Context()
	reservation, err := x.handler.options.Pages.Reserve(ctx, httpkit.PageMemory)
	if err != nil {
		var none T
		return none, err
	}
	defer reservation.Release()
	return read(ctx, callerOf(x.client))
}

// putType sets the schema of an event type.
func (x *request) putType() error {
	body, err := x.body(automation.MaxSchema)
	if err != nil {
		return err
	}
	defer body.Release()
	if err := x.handler.options.Service.PutType(x.r.Context(), callerOf(x.client), x.name, body.Bytes); err != nil {
		return err
	}
	return x.getType()
}

// dropType deletes the schema of an event type.
func (x *request) dropType() error {
	if err := x.handler.options.Service.DropType(x.r.Context(), callerOf(x.client), x.name); err != nil {
		return err
	}
	return x.respond(http.StatusOK, DroppedType{x.name})
}

package admin

import (
	"context"
	"reflect"
	"slices"

	"hearth/relay/protocol"
)

// Route describes how an operation travels over HTTP. Requests and responses are JSON.
type Route struct {
	// Pattern is the method and the path below /admin, as in "POST /keys".
	Pattern string

	// Params lists the query parameters of a GET, separated by spaces. They fill the fields
	// of the request that have these JSON names. Numbers need the tag option "string".
	Params string

	// AllowZeroLimit accepts 0 for the parameter "limit", which otherwise ranges from 1 to [MaxPage].
	AllowZeroLimit bool

	// MaxBody limits the body of a POST, in bytes. The default is 64 KiB.
	MaxBody int64

	// Code is the refusal code of a failed POST. The default is "declined".
	Code protocol.Code

	// NotFound is the message for ErrNotFound. The default is "not found".
	NotFound string

	// Slow exempts a POST from the client's timeout, because it can wait for hours. Unlike other
	// writes, the operation ends when its client leaves.
	Slow bool

	// ReadOnly marks a POST that changes nothing, and only needs a body for its arguments.
	ReadOnly bool

	// MaxConcurrent, unless 0, limits the requests in progress. Further ones are refused with
	// the message Busy.
	MaxConcurrent int
	Busy          string
}

// Endpoint is the server side of an operation.
type Endpoint struct {
	Route

	Request, Response reflect.Type

	// Serve fills the request with decode, performs the operation on o and returns the
	// response.
	Serve func(ctx context.Context, o Owner, decode func(request any) error) (any, error)
}

// endpoints is filled by declare during package initialization.
var endpoints []Endpoint

// Endpoints returns the declared operations. The file of each topic declares its own.
func Endpoints() []Endpoint { return slices.Clone(endpoints) }

// A Caller sends operations to a relay.
type Caller interface {
	// Call sends request to the route with the given [Route.Pattern] and decodes the result
	// into response, which is a pointer.
	Call(ctx context.Context, pattern string, request, response any) error
}

// Client implements the declared operations by sending them to a Caller.
type Client struct{ caller Caller }

// NewClient returns a client that sends its operations to c.
func NewClient(c Caller) Client { return Client{caller: c} }

// none is the request or response of an operation that has none.
type none struct{}

// operation is the client side of an endpoint.
type operation[In, Out any] struct{ pattern string }

// declare adds an endpoint that calls serve, and returns its client side.
func declare[In, Out any](r Route, serve func(Owner, context.Context, In) (Out, error)) operation[In, Out] {
	e := Endpoint{Route: r, Request: reflect.TypeFor[In](), Response: reflect.TypeFor[Out]()}
	e.Serve = func(ctx context.Context, o Owner, decode func(any) error) (any, error) {
		var request In
		if err := decode(&request); err != nil {
			return nil, err
		}
		return serve(o, ctx, request)
	}
	endpoints = append(endpoints, e)
	return operation[In, Out]{pattern: r.Pattern}
}

// declareQuery is declare for an operation without a request.
func declareQuery[Out any](r Route, serve func(Owner, context.Context) (Out, error)) operation[none, Out] {
	return declare(r, func(o Owner, ctx context.Context, _ none) (Out, error) { return serve(o, ctx) })
}

// declareCommand is declare for an operation without a response.
func declareCommand[In any](r Route, serve func(Owner, context.Context, In) error) operation[In, none] {
	return declare(r, func(o Owner, ctx context.Context, request In) (none, error) { return none{}, serve(o, ctx, request) })
}

// call sends the operation and returns its response.
func (op operation[In, Out]) call(ctx context.Context, c Client, request In) (Out, error) {
	var response Out
	if err := c.caller.Call(ctx, op.pattern, request, &response); err != nil {
		return *new(Out), err
	}
	return response, nil
}

// do sends the operation and discards its response.
func (op operation[In, Out]) do(ctx context.Context, c Client, request In) error {
	_, err := op.call(ctx, c, request)
	return err
}

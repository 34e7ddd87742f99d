package automation

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"hearth/internal/base/cause"
	"hearth/internal/base/escape"
	"hearth/relay/access"
	"hearth/relay/automation/rules"
	"hearth/relay/guard"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// RejectionType is the machine-readable reason for a rejection.
type RejectionType string

// Rejection types (docs/protocol/events.md, "Refusals"). The first six are standard; the rest are
// extensions.
const (
	NotFound            RejectionType = "not_found"
	InvalidState        RejectionType = "invalid_state"
	ValidationFailed    RejectionType = "validation_failed"
	Forbidden           RejectionType = "forbidden"
	DepthExceeded       RejectionType = "depth_exceeded"
	UnsupportedProtocol RejectionType = "unsupported_protocol"
	Unauthorized        RejectionType = "unauthorized"       // missing or unknown key
	TooLarge            RejectionType = "too_large"          // size limit exceeded
	RateLimited         RejectionType = "rate_limited"       // too many requests
	Busy                RejectionType = "busy"               // temporarily out of capacity
	StorageFull         RejectionType = "storage_full"       // the disk is full
	QuotaExceeded       RejectionType = "quota_exceeded"     // the space is full
	HTTPSRequired       RejectionType = "https_required"     // plain HTTP from the network
	MethodNotAllowed    RejectionType = "method_not_allowed" // wrong HTTP method
	Internal            RejectionType = "internal"           // not caused by the client
)

// statuses maps each rejection type to its HTTP status (docs/protocol/events.md, "Refusals").
var statuses = map[RejectionType]int{
	NotFound:            404,
	InvalidState:        409,
	ValidationFailed:    422,
	Forbidden:           403,
	DepthExceeded:       422,
	UnsupportedProtocol: 400,
	Unauthorized:        401,
	TooLarge:            413,
	RateLimited:         429,
	Busy:                503,
	StorageFull:         507,
	QuotaExceeded:       507,
	HTTPSRequired:       403,
	MethodNotAllowed:    405,
	Internal:            500,
}

// Status returns the HTTP status for t, or 500 if t is unknown.
func (t RejectionType) Status() int {
	if status, ok := statuses[t]; ok {
		return status
	}
	return statuses[Internal]
}

// RejectionTypes returns all rejection types, sorted.
func RejectionTypes() []RejectionType { return slices.Sorted(maps.Keys(statuses)) }

// Rejection explains why a request was refused. Fields that do not apply are omitted.
type Rejection struct {
	Type    RejectionType `json:"type"`
	Message string        `json:"message"`          // a human-readable description
	Entity  string        `json:"entity,omitempty"` // for not_found: the kind of the missing item
	ID      string        `json:"id,omitempty"`     // for not_found: the ID of the missing item
	Errors  []FieldError  `json:"errors,omitempty"` // for validation_failed: the invalid fields
	Depth   int           `json:"depth,omitempty"`  // for depth_exceeded: the event's depth
	Limit   int64         `json:"limit,omitempty"`  // for depth_exceeded, quota_exceeded and too_large: the exceeded limit
	Retry   int           `json:"retry,omitempty"`  // for busy and rate_limited: seconds to wait before retrying

	Cause cause.Code `json:"-"` // for the owner's list of refusals
}

// Error implements error.
func (r *Rejection) Error() string { return r.Message }

// CauseCode returns r.Cause.
func (r *Rejection) CauseCode() cause.Code { return r.Cause }

// FieldError describes one invalid field of a request.
type FieldError struct {
	Loc  []string `json:"loc"`  // the path to the field, with array indexes as strings
	Msg  string   `json:"msg"`  // a human-readable description
	Type string   `json:"type"` // a machine-readable code
}

// maxQuotedPath limits the path in an error message, in bytes. Loc is not truncated.
const maxQuotedPath = 100

// Error returns the path and the message.
func (e FieldError) Error() string {
	if len(e.Loc) == 0 {
		return e.Msg
	}
	return escape.Abbreviate(strings.Join(e.Loc, "."), maxQuotedPath) + ": " + e.Msg
}

// retryAfter is the retry delay in seconds when the relay is busy or stopping. That is
// about how long it takes to free memory or restart.
const retryAfter = 5

// Reject converts an error to the rejection that the client receives. Errors that a
// client cannot cause or fix become [Internal], without details.
func Reject(err error) *Rejection {
	for _, convert := range errorMappings {
		if r, ok := convert(err); ok {
			if r.Message == "" {
				r.Message = cause.Text(err)
			}
			r.Cause = cause.Of(err)
			return &r
		}
	}
	return &Rejection{Type: Internal, Message: "internal error; see the relay's log"}
}

// errorMappings converts known errors. An empty message defaults to the error's text.
var errorMappings = []func(error) (Rejection, bool){
	mapError(func(r *Rejection) Rejection { return *r }),
	mapError(func(e *protocol.NameError) Rejection { return *invalid("", fieldError(e.Error(), badValue)) }),
	mapError(func(e *store.NotFoundError) Rejection {
		switch {
		case e.ID != "":
			return Rejection{Type: NotFound, Entity: "event", ID: e.ID}
		case e.Seq > 0:
			return Rejection{Type: NotFound, Entity: "event", ID: fmt.Sprint(e.Seq)}
		}
		return Rejection{Type: NotFound, Entity: "stream", ID: e.Name}
	}),
	mapError(func(e *store.UnknownChainError) Rejection {
		return Rejection{Type: NotFound, Entity: "chain", ID: e.ID}
	}),
	mapError(func(e *store.UnknownTypeError) Rejection {
		return Rejection{Type: NotFound, Entity: "event type", ID: e.Name}
	}),
	mapError(func(e *store.NotFirstError) Rejection {
		return *invalid("", fieldError(e.Error(), badValue, "correlation_id"))
	}),
	mapError(func(e *store.UnknownRuleError) Rejection {
		return Rejection{Type: NotFound, Entity: "rule", ID: e.Name}
	}),
	mapError(func(e *store.UnknownScheduleError) Rejection {
		return Rejection{Type: NotFound, Entity: "schedule", ID: e.Name}
	}),
	mapError(func(e *store.UnknownRunError) Rejection { return Rejection{Type: NotFound, Entity: "run", ID: e.ID} }),
	mapError(func(e *store.UnknownDeadLetterError) Rejection {
		return Rejection{Type: NotFound, Entity: "dead letter", ID: fmt.Sprint(e.Number)}
	}),
	mapError(func(e *rules.InvalidError) Rejection {
		errs := make([]FieldError, len(e.Errors))
		for i, fe := range e.Errors {
			errs[i] = fieldError(fe.Msg, fe.Type, append([]string{e.What}, fe.Loc...)...)
		}
		return *invalid("", errs...)
	}),
	mapError(func(*store.StaleError) Rejection {
		return Rejection{Type: Busy, Message: "conflict with a concurrent change; try again", Retry: 1}
	}),
	mapToType[*store.TooManyRulesError](InvalidState),
	mapToType[*store.TooManySchedulesError](InvalidState),
	mapToType[*store.WrongKindError](InvalidState),
	mapToType[*store.TooManyTypesError](InvalidState),
	mapToType[*store.ReplacedError](InvalidState),
	mapToType[*store.AheadError](InvalidState),
	mapToType[*store.DivergedError](InvalidState),
	mapError(func(*store.CorruptError) Rejection {
		return Rejection{
			Type:    Internal,
			Message: "the stream is corrupt and the relay's owner must run hearth verify --repair; see the relay's log",
		}
	}),
	mapError(func(*store.FullError) Rejection {
		return Rejection{
			Type:    StorageFull,
			Message: "the relay's disk is full; its owner must free up space",
		}
	}),
	mapToBusy(store.ErrClosed, "the relay is stopping"),
	mapToBusy(guard.ErrBusy, ""),
	mapError(func(e *guard.TooLargeError) Rejection { return Rejection{Type: TooLarge, Limit: e.Limit} }),
	mapError(func(*guard.BodyError) Rejection {
		return *invalid("", fieldError("the request "+cause.IncompleteBody+" or timed out", badValue))
	}),
	mapError(func(e *guard.EncodingError) Rejection { return *invalid("", fieldError(e.Error(), badValue)) }),
	mapToType[*guard.RefusedError](Forbidden),
	mapToType[*access.UnauthorizedError](Unauthorized),
	mapToType[*access.ForbiddenError](Forbidden),
	mapToType[*store.ErasedError](Forbidden),
	mapToType[*access.HTTPSRequiredError](HTTPSRequired),
	mapError(func(e *access.RateLimitError) Rejection { return Rejection{Type: RateLimited, Retry: e.Retry} }),
	mapError(func(e *store.QuotaError) Rejection { return Rejection{Type: QuotaExceeded, Limit: int64(e.Limit)} }),
}

// mapError maps errors of type E with a function.
func mapError[E error](fill func(E) Rejection) func(error) (Rejection, bool) {
	return func(err error) (r Rejection, ok bool) {
		e, ok := errors.AsType[E](err)
		if ok {
			r = fill(e)
		}
		return r, ok
	}
}

// mapToType maps errors of type E to a rejection without details.
func mapToType[E error](reason RejectionType) func(error) (Rejection, bool) {
	return mapError(func(E) Rejection { return Rejection{Type: reason} })
}

// mapToBusy maps a transient error.
func mapToBusy(target error, message string) func(error) (Rejection, bool) {
	return func(err error) (Rejection, bool) {
		return Rejection{Type: Busy, Message: message, Retry: retryAfter}, errors.Is(err, target)
	}
}

// invalid returns a validation_failed rejection. An empty message defaults to the first
// field error.
func invalid(message string, errs ...FieldError) *Rejection {
	if message == "" && len(errs) > 0 {
		message = errs[0].Error()
	}
	return &Rejection{Type: ValidationFailed, Message: message, Errors: errs}
}

func fieldError(msg, kind string, loc ...string) FieldError {
	if loc == nil {
		loc = []string{} // encode as [], not null
	}
	return FieldError{Loc: loc, Msg: msg, Type: kind}
}

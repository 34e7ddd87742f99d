package streamhttp

import (
	"errors"
	"fmt"

	"hearth/internal/base/cause"
	"hearth/internal/bucket"
	"hearth/relay/access"
	"hearth/relay/guard"
	"hearth/relay/httpkit"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/store/blobstore"
)

// requestError is a validation error with its protocol code.
type requestError struct {
	code    protocol.Code
	message string
}

func (e *requestError) Error() string { return e.message }

func errorf(code protocol.Code, format string, args ...any) error {
	return &requestError{code, fmt.Sprintf(format, args...)}
}

// busyRetry is the Retry-After value in seconds for an exhausted memory budget or a
// shutdown. It is roughly the time that a restart takes.
const busyRetry = 5

// problem maps an error to the problem sent to the client ("Refusals"). Errors without a
// mapping are internal; their text is hidden.
func problem(err error) protocol.Problem {
	for _, mapping := range errorMappings {
		if p, ok := mapping(err); ok {
			if p.Message == "" {
				p.Message = cause.Text(err)
			}
			if p.Code == protocol.Busy {
				p.Retry = new(uint64(busyRetry))
			}
			return p
		}
	}
	return protocol.Problem{
		Code:    protocol.Internal,
		Message: "internal error; see the relay's log",
	}
}

// errorMappings lists the errors that have a code. An empty message defaults to the
// error's text.
var errorMappings = []func(error) (protocol.Problem, bool){
	mapType(func(e *requestError) protocol.Problem { return protocol.Problem{Code: e.code} }),
	mapValue(httpkit.ErrNotFound, protocol.NotFound, ""),
	mapValue(httpkit.ErrBadPath, protocol.BadRequest, ""),
	mapCode[*httpkit.MethodError](protocol.MethodNotAllowed),
	mapCode[*httpkit.ParamError](protocol.BadRequest),
	mapCode[*guard.EncodingError](protocol.BadRequest),
	mapCode[*protocol.NameError](protocol.BadRequest),
	mapType(func(e *protocol.DecodeError) protocol.Problem {
		return protocol.Problem{Code: protocol.BadRequest, Message: "invalid batch: " + e.Error()}
	}),
	mapType(func(*guard.BodyError) protocol.Problem {
		return protocol.Problem{Code: protocol.BadRequest, Message: "the request " + cause.IncompleteBody + " or timed out"}
	}),
	mapType(func(e *guard.TooLargeError) protocol.Problem {
		return protocol.Problem{Code: protocol.TooLarge, Limit: new(uint64(e.Limit))}
	}),
	mapType(func(e *guard.RefusedError) protocol.Problem { return protocol.Problem{Code: e.Code} }),
	mapCode[*access.UnauthorizedError](protocol.Unauthorized),
	mapCode[*access.ForbiddenError](protocol.Forbidden),
	mapCode[*access.HTTPSRequiredError](protocol.HTTPSRequired),
	mapType(func(e *access.RateLimitError) protocol.Problem {
		return protocol.Problem{Code: protocol.RateLimited, Retry: new(uint64(e.Retry))}
	}),
	mapType(func(e *store.QuotaError) protocol.Problem {
		return protocol.Problem{Code: protocol.QuotaExceeded, Limit: &e.Limit}
	}),
	mapCode[*store.NotFoundError](protocol.StreamNotFound),
	mapCode[*store.ErasedError](protocol.Forbidden), // unless the stream is also not found
	mapCode[*store.ReplacedError](protocol.StreamReplaced),
	mapType(func(e *store.AheadError) protocol.Problem {
		return protocol.Problem{Code: protocol.CursorAhead, Head: &e.Head}
	}),
	mapCode[*store.DivergedError](protocol.CursorDiverged),
	mapType(func(e *store.EpochBehindError) protocol.Problem {
		return protocol.Problem{Code: protocol.EpochBehind, Epoch: &e.Epoch}
	}),
	mapType(func(e *store.OutOfPlaceError) protocol.Problem {
		return protocol.Problem{Code: protocol.OutOfPlace, Head: &e.Head}
	}),
	mapCode[*store.WrongKindError](protocol.WrongKind),
	mapType(func(*store.CorruptError) protocol.Problem {
		return protocol.Problem{
			Code:    protocol.Internal,
			Message: "the stream is corrupt and the relay's owner must run hearth verify --repair; see the relay's log",
		}
	}),
	mapValue(bucket.ErrFull, protocol.StorageFull, "the relay's bucket is full; its owner must raise the quota or free up space"),
	mapType(func(*store.FullError) protocol.Problem {
		return protocol.Problem{
			Code:    protocol.StorageFull,
			Message: "the relay's disk is full; its owner must free up space",
		}
	}),
	mapValue(blobstore.ErrNotFound, protocol.BlobNotFound, ""),
	mapValue(blobstore.ErrHash, protocol.BadRequest, "the SHA-256 hash of the body differs from the blob ID in the path"),
	mapValue(blobstore.ErrOffline, protocol.Busy, "the relay cannot reach its blob store; its owner must check the disk or bucket"),
	mapValue(guard.ErrBusy, protocol.Busy, ""),
	mapValue(store.ErrClosed, protocol.Busy, "the relay is stopping"),
}

// mapType maps errors of type E with fill.
func mapType[E error](fill func(E) protocol.Problem) func(error) (protocol.Problem, bool) {
	return func(err error) (p protocol.Problem, ok bool) {
		e, ok := errors.AsType[E](err)
		if ok {
			p = fill(e)
		}
		return p, ok
	}
}

// mapCode maps errors of type E to a code without further fields.
func mapCode[E error](code protocol.Code) func(error) (protocol.Problem, bool) {
	return mapType(func(E) protocol.Problem { return protocol.Problem{Code: code} })
}

// mapValue maps a sentinel error.
func mapValue(target error, code protocol.Code, message string) func(error) (protocol.Problem, bool) {
	return func(err error) (protocol.Problem, bool) {
		return protocol.Problem{Code: code, Message: message}, errors.Is(err, target)
	}
}

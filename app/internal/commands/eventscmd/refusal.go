package eventscmd

import (
	"errors"
	"fmt"
	"slices"

	"github.com/fxamacker/cbor/v2"

	"hearth/app/internal/attach"
	"hearth/relay/automation"
	"hearth/relay/protocol"
)

// refusalError is a refusal of protocol v1.
type refusalError struct{ protocol.Problem }

func (e *refusalError) Error() string { return fmt.Sprintf("refused with %s: %s", e.Code, e.Message) }

// Hint says what to do, unless the relay's message does.
func (e *refusalError) Hint() string { return refusalHints[e.Code] }

var refusalHints = map[protocol.Code]string{
	protocol.EpochBehind:    "write the entry in the format of the stream's epoch, and leave out --epoch",
	protocol.WrongKind:      `use "hearth publish" for a stream of events`,
	protocol.StreamReplaced: `check the stream with "hearth streams", and run the command again`,
	protocol.StreamNotFound: `check the stream with "hearth streams", and run the command again`,
	protocol.StorageFull:    `free up disk space on the relay; "hearth status" shows how much is left`,
	protocol.QuotaExceeded:  "raise the space's quota in the relay's settings.json",
}

// decodeRefusal returns the error for a response that is not 200.
func decodeRefusal(status string, body []byte) error {
	refusal := new(refusalError)
	if err := cbor.Unmarshal(body, &refusal.Problem); err != nil || refusal.Code == "" {
		return &attach.UnavailableError{Err: fmt.Errorf("another server responded with %s", status)}
	}

	if hasCode(refusal, protocol.Busy, protocol.RateLimited, protocol.Unauthorized) { // a restart changes the token
		return &attach.UnavailableError{Err: refusal}
	}
	return refusal
}

func hasCode(err error, codes ...protocol.Code) bool {
	refusal, ok := errors.AsType[*refusalError](err)
	return ok && slices.Contains(codes, refusal.Code)
}

// isStorageFull reports whether either API has refused a write, and stored none of it, because the disk is full.
func isStorageFull(err error) bool {
	rejection, ok := errors.AsType[*automation.Rejection](err)
	return ok && rejection.Type == automation.StorageFull || hasCode(err, protocol.StorageFull)
}

// mayBeStored reports whether a batch can be on the relay although its request has failed. A link
// also answers busy when it loses the relay during a request.
func mayBeStored(err error) bool {
	if err == nil || errors.Is(err, attach.ErrNotRunning) {
		return false
	}

	_, refused := errors.AsType[*refusalError](err)
	return !refused || hasCode(err, protocol.Busy, protocol.Internal)
}

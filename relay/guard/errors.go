package guard

import (
	"fmt"

	"hearth/relay/protocol"
)

// RefusedError reports why a [Guard] refused a request.
type RefusedError struct {
	Code    protocol.Code
	Message string
}

func (e *RefusedError) Error() string { return e.Message }

func refused(code protocol.Code, format string, args ...any) *RefusedError {
	return &RefusedError{Code: code, Message: fmt.Sprintf(format, args...)}
}

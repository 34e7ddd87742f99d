package guard

import "fmt"

// Values of RefusedError.Code. They match the protocol's refusal codes.
const (
	HostRefused   = "host_refused"
	OriginRefused = "origin_refused"
	Forbidden     = "forbidden"
)

// RefusedError reports why a [Guard] refused a request.
type RefusedError struct {
	Code    string
	Message string
}

func (e *RefusedError) Error() string { return e.Message }

func refused(code, format string, args ...any) *RefusedError {
	return &RefusedError{Code: code, Message: fmt.Sprintf(format, args...)}
}

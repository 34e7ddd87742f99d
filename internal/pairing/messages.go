package pairing

// Path is the route that accepts a [Request] by POST.
const Path = "/pair"

// MaxMessageBytes limits request and response bodies.
const MaxMessageBytes = 4 << 10

// Request asks for an access key.
type Request struct {
	Secret string `json:"secret"`
	Name   string `json:"name"` // proposed device name
}

// Grant is the response to a successful [Request].
type Grant struct {
	Key       string `json:"key"`
	Name      string `json:"name"` // device name, which may differ from the proposed one
	Space     string `json:"space"`
	Access    string `json:"access"` // "read" or "write"
	RelayID   string `json:"relay_id"`
	RelayName string `json:"relay_name"`
}

// RefusedError is the response to a refused [Request].
type RefusedError struct {
	Code    string `json:"code"` // such as "unauthorized" or "rate_limited"
	Message string `json:"message"`
}

func (e *RefusedError) Error() string { return e.Message }

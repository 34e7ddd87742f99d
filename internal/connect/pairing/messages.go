package pairing

// Path is the route that accepts a [Request] by POST.
const Path = "/pair"

// ShortPath is the route that accepts a [ShortRequest] by POST.
const ShortPath = "/pair/short"

// MaxMessageBytes limits request and response bodies.
const MaxMessageBytes = 4 << 10

// Request asks for an access key.
type Request struct {
	Secret string `json:"secret"`
	Name   string `json:"name"` // proposed device name

	Link     bool   `json:"link,omitempty"`         // asks for an administrator key
	Previous string `json:"previous_key,omitempty"` // the second or only key of the pairing that this one replaces
}

// Grant is the response to a successful [Request].
type Grant struct {
	Key       string `json:"key"`
	Name      string `json:"name"` // device name, which may differ from the proposed one
	Space     string `json:"space"`
	Access    string `json:"access"` // "read" or "write"
	RelayID   string `json:"relay_id"`
	RelayName string `json:"relay_name"`

	// AdminKey is a link's administrator key, which has the owner's rights while the device is an
	// administrator.
	AdminKey string `json:"admin_key,omitempty"`

	// CA is the certificate of the relay's local CA as PEM, for clients that cannot pin the identity.
	// It is empty if the relay is older, cannot read its CA, or would exceed [MaxMessageBytes].
	CA string `json:"ca,omitempty"`
}

// ShortRequest asks for the long code. It is the first message of CPace.
type ShortRequest struct {
	SessionID []byte `json:"session_id"`
	Share     []byte `json:"share"`
}

// ShortResponse answers a [ShortRequest]. Only a device with the right digits can open the code.
type ShortResponse struct {
	Share      []byte `json:"share"`
	SealedCode []byte `json:"sealed_code"`
}

// RefusedError is the response to a refused [Request] or [ShortRequest].
type RefusedError struct {
	Code    string `json:"code"` // such as "unauthorized" or "rate_limited"
	Message string `json:"message"`
}

func (e *RefusedError) Error() string { return e.Message }

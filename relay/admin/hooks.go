package admin

import (
	"context"
	"time"
)

// Hooks manages incoming webhooks: secret URLs that publish each request to one stream.
// Errors are user-facing.
type Hooks interface {
	// ListHooks lists the hooks, oldest first.
	ListHooks(ctx context.Context) ([]Hook, error)

	// AddHook creates a hook. The relay stores only the digest of its token, so the URL
	// cannot be shown again.
	AddHook(ctx context.Context, spec HookSpec) (NewHook, error)

	// DeleteHook permanently disables the URL of the named hook. Its events are kept.
	DeleteHook(ctx context.Context, name string) error
}

// HookPrefix starts the path of every hook. The token follows.
const HookPrefix = "/hooks/"

// DefaultHookRate is the default limit of a hook in requests per minute. It admits a burst
// of alerts, but slows a sender that is stuck in a loop.
const DefaultHookRate = 600

// HookHTTPWarning describes the risk of [HookSpec.AllowHTTP].
const HookHTTPWarning = "Warning: plain HTTP is not encrypted. Anyone on the local network can read these events, copy the URL and publish with it." //nolint:gosec // not a credential

// HookSpec configures a hook. Name and Stream are required.
type HookSpec struct {
	Name   string `json:"name"`  // 1 to 64 printable characters; unique, ignoring case
	Space  string `json:"space"` // default: "default"
	Stream string `json:"stream"`
	Type   string `json:"type"` // for requests without a type; default: Name

	// These name the payload field, such as "a.b", or the request header that holds an
	// event's type or ID.
	TypeField  string `json:"type_field,omitempty"`
	TypeHeader string `json:"type_header,omitempty"`
	IDField    string `json:"id_field,omitempty"`
	IDHeader   string `json:"id_header,omitempty"`

	Rate      uint32 `json:"rate"`       // requests per minute; default: DefaultHookRate
	AllowHTTP bool   `json:"allow_http"` // accept plain HTTP from the local network
}

// Ref returns the hook's stream.
func (s HookSpec) Ref() StreamRef { return StreamRef{Space: s.Space, Name: s.Stream} }

// Hook describes a hook, without its token.
type Hook struct {
	HookSpec
	Created     time.Time   `json:"created"`
	LastEvent   HookEvent   `json:"last_event,omitzero"`
	LastRefusal HookRefusal `json:"last_refusal,omitzero"` // cleared by the next event
}

// HookEvent identifies an event that a hook received.
type HookEvent struct {
	At        time.Time `json:"at"`
	Type      string    `json:"type"`
	Position  uint64    `json:"seq"`
	Duplicate bool      `json:"duplicate,omitempty"` // Position is that of the earlier event
}

// HookRefusal describes a request that a hook refused.
type HookRefusal struct {
	At      time.Time `json:"at"`
	Message string    `json:"message"`
}

// NewHook is a hook that was just created.
type NewHook struct {
	Hook

	// URL is for senders on the network, or on this computer if the relay serves no others.
	// It is only a path if the relay does not know the listeners.
	URL      string   `json:"url"`
	LocalURL string   `json:"local_url,omitempty"` // for senders on the relay's computer
	Notes    []string `json:"notes,omitempty"`     // sentences about using the URL
}

package store

import "encoding/json"

// Hook is a stored incoming webhook. It does not contain the token. Backups hold its JSON
// form.
type Hook struct {
	Digest []byte          `json:"digest"`          // SHA-256 of the token
	State  json.RawMessage `json:"state,omitempty"` // configuration and last request
}

// Deleted reports whether only the digest remains, which stops a restore from activating
// the hook again.
func (h Hook) Deleted() bool { return len(h.State) == 0 }

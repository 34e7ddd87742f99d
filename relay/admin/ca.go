package admin

import "context"

// CAReplacer replaces the local CA of a running or stopped relay.
type CAReplacer interface {
	// ReplaceCA creates a new CA, which the next TLS handshake uses. It keeps the old CA's file
	// under another name, even if the file is corrupt. It refuses administrators.
	ReplaceCA(ctx context.Context) (ReplacedCA, error)
}

// ReplacedCA is the result of [CAReplacer.ReplaceCA].
type ReplacedCA struct {
	OldFile string `json:"old_file,omitempty"` // the path of the old CA; empty if the relay had no CA
}

var replaceCA = declareQuery(Route{Pattern: "POST /ca/replace"}, Owner.ReplaceCA)

// ReplaceCA implements [Owner].
func (c Client) ReplaceCA(ctx context.Context) (ReplacedCA, error) {
	return replaceCA.call(ctx, c, none{})
}

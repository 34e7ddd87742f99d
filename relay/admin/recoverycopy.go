package admin

import "context"

// RecoveryCopy is a copy of the recovery file.
type RecoveryCopy struct {
	PublicKey string `json:"public_key"`

	// Path is its place on the relay's computer, or "" for a copy that is kept elsewhere.
	Path string `json:"path,omitempty"`
}

// OnlyCopySummary is the sentence for [Protection.OnlyCopy].
const OnlyCopySummary = "The only recovery file is on the relay's computer."

// Risk says, in sentences, what to do if c is the only copy. The text is untrusted.
func (c RecoveryCopy) Risk() string {
	return "If its disk fails, nothing opens the backups. Copy " + c.Path + " to a USB stick or a password manager."
}

var recordRecoveryCopy = declareCommand(Route{Pattern: "POST /protection/copy", MaxBody: maxListRequest}, Owner.RecordRecoveryCopy)

// RecordRecoveryCopy implements [Owner].
func (c Client) RecordRecoveryCopy(ctx context.Context, file RecoveryCopy) error {
	return recordRecoveryCopy.do(ctx, c, file)
}

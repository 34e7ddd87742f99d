package discovery

import (
	"context"
	"time"
)

// Trial is the former name of [MulticastCheck].
//
// Deprecated: Use MulticastCheck.
type Trial = MulticastCheck

// Try is the former name of [CheckMulticast].
//
// Deprecated: Use CheckMulticast.
func Try(ctx context.Context, wait time.Duration, o Options) ([]MulticastCheck, error) {
	return CheckMulticast(ctx, wait, o)
}

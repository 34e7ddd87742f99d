package ui

import "context"

// Tell shows a startup error in a small window.
//
// Deprecated: Use [ShowStartupError].
func Tell(ctx context.Context, message, hint, version string) {
	ShowStartupError(ctx, message, hint, version)
}

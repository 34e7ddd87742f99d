//go:build !headless

package main

import (
	"context"

	"github.com/alecthomas/kong"

	"hearth/app/internal/desktop"
	"hearth/internal/base/version"
)

const (
	windowSummary = "Run the relay and open its window (the default command)."
	firstExample  = "hearth                         start the relay and open its window"
)

// Run shows the window until the user quits or ctx is canceled.
func (c windowCommand) Run(ctx context.Context, command *kong.Context) error {
	return desktop.Launcher{Flags: c.RelayFlags, Minimized: c.Minimized, Version: version.Current}.Run(ctx, command)
}

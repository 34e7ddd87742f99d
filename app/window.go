package main

import "hearth/app/internal/config"

// windowCommand runs the relay and opens its window.
type windowCommand struct {
	config.RelayFlags
	Minimized bool `help:"Start in the background. A second start shows the window."`
}

// Help returns the detailed help text.
func (windowCommand) Help() string {
	return `A second start on the same data folder shows the existing window. If the relay is running as a service ("hearth serve"), the window connects to it, and closing the window leaves it running.

Examples:

  hearth
  hearth --minimized
  hearth --data /srv/hearth --name "Hearth in the kitchen"`
}

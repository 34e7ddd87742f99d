//go:build headless

package main

import "hearth/internal/base/cause"

const (
	windowSummary = `This build has no window. Use "hearth serve".`
	firstExample  = "hearth serve --share           start the relay for your network"
)

// Run fails, because headless builds have no window.
func (windowCommand) Run() error {
	return cause.New("this build of Hearth has no window", `use "hearth serve" to run the relay`)
}

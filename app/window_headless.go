//go:build headless

package main

import "errors"

// Run fails, because headless builds have no window.
func (windowCommand) Run() error {
	return &hintError{
		errors.New("this build of Hearth has no window"),
		`use "hearth serve" to run the relay`,
	}
}

package main

import (
	"errors"
	"fmt"

	"hearth/relay"
)

// alreadyRunning replaces a [*relay.InUseError] with an error that gives the running
// relay's address, if the run file has it. Other errors are returned unchanged.
func alreadyRunning(folder string, err error) error {
	if _, ok := errors.AsType[*relay.InUseError](err); !ok {
		return err
	}
	run, readErr := readRunFile(folder)
	if readErr != nil || run == nil {
		return err
	}
	hint := "stop it first, or choose another data folder with --data"
	if run.Window {
		hint = "quit the Hearth window first, or choose another data folder with --data"
	}
	return &hintError{fmt.Errorf("a relay is already running on %s at %s (process %d)", folder, run.URL, run.PID), hint}
}

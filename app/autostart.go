package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"hearth/relay/console"
)

// entry is the platform's record of the command to run at login. Its name is fixed, so
// each user has at most one.
type entry_ interface {
	// read returns the program and its arguments, or nil if the entry is missing or
	// disabled.
	read() (command []string, err error)

	// write creates or replaces the entry.
	write(command []string) error

	// remove deletes the entry. A missing entry is not an error.
	remove() error
}

// manager controls whether Hearth starts minimized at login.
type manager_ struct {
	entry   entry_
	command []string
}

// New returns a Manager that starts this executable on a data folder. If isDefault is
// set, the command omits --data.
func new_(folder string, isDefault bool) (*manager_, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("locate the executable: %w", err)
	}
	command := []string{program, "--minimized"}
	if !isDefault {
		if folder, err = filepath.Abs(folder); err != nil {
			return nil, err
		}
		command = append(command, "--data", folder)
	}
	return &manager_{systemLoginEntry(), command}, nil
}

// value reports whether Hearth starts at login. The entry is the only record of the
// setting, so changes made by other tools are respected.
func (a *manager_) value() console.Value[bool] {
	command, err := a.entry.read()
	if err != nil || !a.matches(command) {
		return console.Value[bool]{Origin: console.OriginDefault}
	}
	return console.Value[bool]{Value: true, Origin: console.OriginFile}
}

// matches reports whether command starts a relay on the same data folder.
func (a *manager_) matches(command []string) bool {
	return len(command) > 0 && slices.Equal(command[1:], a.command[1:])
}

// set creates or removes the entry.
func (a *manager_) set(on bool) error {
	var err error
	if on {
		err = a.entry.write(a.command)
	} else {
		err = a.entry.remove()
	}
	if err != nil {
		return fmt.Errorf("cannot change start at login: %w", err)
	}
	return nil
}

// repair updates the entry if the executable has moved.
func (a *manager_) repair() error {
	command, err := a.entry.read()
	if err != nil || !a.matches(command) || slices.Equal(command, a.command) {
		return err
	}
	return a.set(true)
}

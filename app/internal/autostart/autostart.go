// Package autostart starts Hearth at login.
package autostart

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"hearth/relay/admin"
)

// Entry is the platform's record of the command to run at login. Its name is fixed, so
// each user has at most one.
type Entry interface {
	// Read returns the program and its arguments, or nil if the entry is missing or
	// disabled.
	Read() (command []string, err error)

	// Write creates or replaces the entry.
	Write(command []string) error

	// IsOutdated reports whether the entry lacks a setting that Write adds.
	IsOutdated() bool

	// Remove deletes the entry. A missing entry is not an error.
	Remove() error
}

// Manager controls whether Hearth starts minimized at login.
type Manager struct {
	Entry   Entry
	Command []string
}

// New returns a Manager that starts this executable on a data folder. If isDefault is
// set, the command omits --data.
func New(folder string, isDefault bool) (*Manager, error) {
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
	return &Manager{systemLoginEntry(), command}, nil
}

// Value reports whether Hearth starts at login. The entry is the only record of the
// setting, so changes made by other tools are respected. An entry for another data folder
// yields false with [admin.OriginFile].
func (m *Manager) Value() admin.Value[bool] {
	command, err := m.Entry.Read()
	if err != nil || len(command) == 0 {
		return admin.Value[bool]{Origin: admin.OriginDefault}
	}
	return admin.Value[bool]{Value: m.matches(command), Origin: admin.OriginFile}
}

// matches reports whether command starts a relay on the same data folder.
func (m *Manager) matches(command []string) bool {
	return len(command) > 0 && slices.Equal(command[1:], m.Command[1:])
}

// Set creates or removes the entry.
func (m *Manager) Set(on bool) error {
	var err error
	if on {
		err = m.Entry.Write(m.Command)
	} else {
		err = m.Entry.Remove()
	}
	if err != nil {
		return fmt.Errorf("cannot change start at login: %w", err)
	}
	return nil
}

// Repair updates the entry if the executable has moved, or if an earlier release wrote it.
func (m *Manager) Repair() error {
	command, err := m.Entry.Read()
	if err != nil || !m.matches(command) {
		return err
	}

	if slices.Equal(command, m.Command) && !m.Entry.IsOutdated() {
		return nil
	}
	return m.Set(true)
}

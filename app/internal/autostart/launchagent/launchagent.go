// Package launchagent reads and writes Hearth's login item for macOS; see launchd.plist(5).
// It is a package of its own so that only the program for macOS links the plist library, while
// its tests run on every system.
package launchagent

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"howett.net/plist"

	"hearth/internal/base/durable"
	"hearth/internal/data/appstate"
)

// label names the launch agent and its file.
const label = "hearth"

// bundleID lets macOS apply the application's local network permission to the agent.
const bundleID = "arpa.home.hearth"

// job is the content of the file.
type job struct {
	Label            string   `plist:"Label"`
	BundleID         any      `plist:"AssociatedBundleIdentifiers"` // launchd takes a string or an array
	RunAtLoad        bool     `plist:"RunAtLoad"`
	ProcessType      string   `plist:"ProcessType"`
	ProgramArguments []string `plist:"ProgramArguments"`
}

// Agent is the file of a launch agent.
type Agent struct{ path string }

// New returns Hearth's agent in a folder such as ~/Library/LaunchAgents.
func New(folder string) Agent { return Agent{filepath.Join(folder, label+".plist")} }

// Read returns the program and its arguments, or nil if the file is missing.
func (a Agent) Read() ([]string, error) {
	j, err := a.readJob()
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return j.ProgramArguments, err
}

func (a Agent) readJob() (job, error) {
	data, err := os.ReadFile(a.path)
	if err != nil {
		return job{}, err
	}

	var j job
	if _, err := plist.Unmarshal(data, &j); err != nil {
		return job{}, fmt.Errorf("read %s: %w", a.path, err)
	}
	return j, nil
}

// Write creates or replaces the file.
func (a Agent) Write(command []string) error {
	j := job{Label: label, BundleID: bundleID, RunAtLoad: true, ProcessType: "Interactive", ProgramArguments: command}
	data, err := plist.MarshalIndent(j, plist.XMLFormat, "\t")
	if err != nil {
		return err
	}

	if err := os.MkdirAll(filepath.Dir(a.path), 0o700); err != nil {
		return err
	}
	return durable.WriteFile(a.path, data)
}

// IsOutdated reports whether the file lacks a ProcessType, so that launchd throttles CPU and disk.
func (a Agent) IsOutdated() bool {
	j, err := a.readJob()
	return err == nil && j.ProcessType == ""
}

// Remove deletes the file. A missing file is not an error.
func (a Agent) Remove() error { return appstate.Remove(a.path) }

package main

import (
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"time"
)

const runFileName = "run.json"

// runFile tells commands how to reach the relay running on a data folder. After a crash
// it is stale: its address does not respond or rejects the token.
type runFile struct {
	Name    string    `json:"name"`
	Open    bool      `json:"open"` // open to the network
	URL     string    `json:"url"`  // loopback URL
	URLs    []string  `json:"urls"` // all URLs
	PID     int       `json:"pid"`
	Token   string    `json:"token"` // owner token, valid until the relay stops
	Started time.Time `json:"started"`
	Window  bool      `json:"window"` // whether the process shows a window
}

// readRunFile reads a data folder's run file. It returns nil if there is none.
func readRunFile(folder string) (*runFile, error) {
	var r runFile
	err := readJSON(folder, runFileName, &r)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, nil
	case errors.Is(err, fs.ErrPermission):
		return nil, &hintError{
			fmt.Errorf("the relay on %s belongs to another user: %w", folder, err),
			"run the command as that user (or with sudo), or choose another data folder with --data",
		}
	case err != nil:
		return nil, fmt.Errorf("read the run file: %w", err)
	}
	return &r, nil
}

func (r runFile) write(folder string) error {
	if err := writeJSON(folder, runFileName, r); err != nil {
		return fmt.Errorf("write the run file: %w", err)
	}
	return nil
}

func removeRunFile(folder string) error {
	return remove_(filepath.Join(folder, runFileName))
}

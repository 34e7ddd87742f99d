package attach

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"time"

	"hearth/internal/base/cause"
	"hearth/internal/data/appstate"
	"hearth/relay/datafolder"
)

// RunFileName is the name of the run file in the data folder.
const RunFileName = datafolder.RunFile

// RunFile records how to reach the relay or link that runs on a data folder.
type RunFile struct {
	Name    string    `json:"name"`
	Open    bool      `json:"open"` // open to the network
	Shared  bool      `json:"shared,omitempty"`
	URL     string    `json:"url"`  // loopback URL
	URLs    []string  `json:"urls"` // all URLs
	PID     int       `json:"pid"`
	Token   string    `json:"token"` // owner token, valid until the relay stops
	Started time.Time `json:"started"`
	Window  bool      `json:"window"` // whether the process shows a window

	// Link means that the process is a link, which serves another computer's relay.
	Link bool `json:"link,omitempty"`

	// AdminToken replaces Token in requests outside /admin that need the owner's rights. Only a
	// link has one: it sends its administrator key for it.
	AdminToken string `json:"admin_token,omitempty"`

	// Upstream identifies the relay and space behind a link. It is empty for a relay.
	Upstream string `json:"upstream,omitempty"`

	// Home means that a link last reached its relay on the home network.
	Home bool `json:"home,omitempty"`
}

// OwnerToken returns the token for a request that needs the owner's rights.
func (r RunFile) OwnerToken() string { return cmp.Or(r.AdminToken, r.Token) }

// ReadRunFile returns the run file of the process that runs on a data folder, or nil if there is
// no such process. It ignores the file that a crash has left, or that was copied with the folder.
func ReadRunFile(folder string) (*RunFile, error) {
	var r RunFile
	found, err := datafolder.IsRunning(folder)
	if found {
		found, err = appstate.ReadRequired(folder, RunFileName, &r)
	}

	switch {
	case err == nil && !found:
		return nil, nil
	case errors.Is(err, fs.ErrPermission):
		return nil, cause.WithHint(
			fmt.Errorf("the relay on %s belongs to another user: %w", folder, err),
			"run the command as that user (or with sudo), or choose another data folder with --data",
		)
	case errors.Is(err, appstate.ErrCorrupt):
		return nil, cause.WithHint(err, "restart Hearth, which writes the file again")
	case err != nil:
		return nil, fmt.Errorf("cannot tell whether Hearth is running on %s: %w", folder, err)
	}
	return &r, nil
}

// Write atomically replaces the run file of a data folder.
func (r RunFile) Write(folder string) error {
	if err := appstate.WriteJSON(folder, RunFileName, r); err != nil {
		return fmt.Errorf("write the run file: %w", err)
	}
	return nil
}

// RemoveRunFile deletes the run file of a data folder, if there is one.
func RemoveRunFile(folder string) error {
	return appstate.Remove(filepath.Join(folder, RunFileName))
}

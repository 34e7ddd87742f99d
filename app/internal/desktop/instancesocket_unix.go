//go:build unix

package desktop

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strings"

	"github.com/adrg/xdg"

	"hearth/internal/base/durable"
	"hearth/internal/data/appstate"
)

const (
	socketName   = "window.sock"
	pathFileName = "window.path" // holds the path of a socket outside the data folder

	// maxSocketPath is the longest portable socket path. Including the final NUL, macOS
	// allows 104 bytes and other systems 108.
	maxSocketPath = 103
)

// instanceSocket is the location of the activation socket, normally in the owner-only
// data folder. If that path is too long, the socket goes in a private directory with an
// unpredictable name, and a file in the data folder points to it.
type instanceSocket struct {
	path       string
	privateDir string // empty if the socket is in the data folder
	pathFile   string // empty if the socket is in the data folder
}

// newInstanceSocket prepares a location for the socket. The caller holds the window lock,
// so an existing socket is stale, or belongs to the window of the folder's original.
func newInstanceSocket(folder string) (*instanceSocket, error) {
	if stale, err := socketPath(folder); err == nil && !isOthers(stale, folder) {
		if err := appstate.Remove(stale); err != nil {
			return nil, err
		}
		if filepath.Dir(stale) != folder {
			_ = os.Remove(filepath.Dir(stale)) // may be missing or belong to another user
		}
	}
	inFolder := filepath.Join(folder, socketName)
	if len(inFolder) <= maxSocketPath {
		return &instanceSocket{path: inFolder}, nil
	}
	var errs error
	for _, shared := range []string{xdg.RuntimeDir, os.TempDir()} {
		dir, err := os.MkdirTemp(shared, "hearth-") // mode 0700
		if err != nil {
			errs = errors.Join(errs, err)
			continue
		}
		s := &instanceSocket{filepath.Join(dir, socketName), dir, filepath.Join(folder, pathFileName)}
		if len(s.path) > maxSocketPath {
			errs = errors.Join(errs, fmt.Errorf("the path %s is too long for a socket", shared), os.Remove(dir))
			continue
		}
		if err := durable.WriteFile(s.pathFile, []byte(s.path+"\n")); err != nil {
			return nil, errors.Join(err, os.Remove(dir))
		}
		return s, nil
	}
	return nil, errs
}

// isOthers reports whether a window listens on a socket outside the data folder. The path file was
// then copied with the folder.
func isOthers(socket, folder string) bool {
	if filepath.Dir(socket) == folder {
		return false
	}

	conn, err := net.DialTimeout("unix", socket, activateTimeout)
	if err != nil {
		return false
	}
	_ = conn.Close() // nothing was sent
	return true
}

// remove deletes the socket and any private directory and path file.
func (s *instanceSocket) remove() error {
	err := appstate.Remove(s.path)
	if s.privateDir != "" {
		err = errors.Join(err, appstate.Remove(s.pathFile), os.Remove(s.privateDir))
	}
	return err
}

// socketPath returns the path of a data folder's activation socket.
func socketPath(folder string) (string, error) {
	inFolder := filepath.Join(folder, socketName)
	if len(inFolder) <= maxSocketPath {
		return inFolder, nil
	}
	data, err := os.ReadFile(filepath.Join(folder, pathFileName))
	if err != nil {
		return "", err
	}
	path := strings.TrimSpace(string(data))
	if filepath.Base(path) != socketName || !filepath.IsAbs(path) {
		return "", fmt.Errorf("invalid socket path %q: %w", path, fs.ErrInvalid)
	}
	return path, nil
}

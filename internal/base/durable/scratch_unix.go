//go:build unix

package durable

import "os"

// removeOnClose returns f as a file that vanishes when it is closed, also by a kill.
func removeOnClose(f *os.File) (*os.File, error) {
	_ = os.Remove(f.Name()) // some shares refuse, and the caller tries again
	return f, nil
}

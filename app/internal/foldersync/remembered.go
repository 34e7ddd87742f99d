package foldersync

import "hearth/relay/protocol"

// StateDir returns the directory that holds the folder's state.
func (r Remembered) StateDir() string { return r.state }

// SyncedStream returns the name of a folder's stream, and its identity as of the last sync.
func SyncedStream(data, dir string) (string, protocol.Identity, error) {
	x, m, err := openHistory(data, dir)
	if err != nil {
		return "", protocol.Identity{}, err
	}
	defer x.Close()

	cursor, err := x.cursor()
	return m.Stream, cursor.Stream, err
}

//go:build !windows

package durable

// MakeDataFolder is [MakeFolder] for a folder that holds a database or keys.
func MakeDataFolder(path string) error { return MakeFolder(path) }

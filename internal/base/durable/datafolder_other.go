//go:build !windows

package durable

func makeDataFolder(path string) error { return MakeFolder(path) }

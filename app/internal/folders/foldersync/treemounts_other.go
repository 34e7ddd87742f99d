//go:build !linux

package foldersync

func isSelfMount(string) bool { return false }

//go:build unix && !linux

package runas

// maxGroups is NGROUPS_MAX on macOS.
const maxGroups = 16

// restartWithAccess does nothing, because only Linux has mount namespaces.
func restartWithAccess(string) error { return nil }

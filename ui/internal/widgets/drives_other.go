//go:build !windows

package widgets

// drives returns nil, because all disks are mounted below one root.
func drives() []string { return nil }

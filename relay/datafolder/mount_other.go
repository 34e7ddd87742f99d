//go:build !linux

package datafolder

// IsMount returns false: only containers on Linux mount single files.
func IsMount(string) bool { return false }

//go:build !linux

package phones

// watchEdits watches nothing, so the server polls.
func watchEdits(string, chan struct{}) (stop func(), ok bool) { return func() {}, false }

//go:build !unix

package eventscmd

import "os"

// onReaderClosed is a no-op on this platform; the next write detects a closed pipe.
func onReaderClosed(*os.File, func()) (stop func()) { return func() {} }

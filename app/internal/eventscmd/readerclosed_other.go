//go:build !unix

package eventscmd

import "os"

// onReaderClosed does nothing on this platform; the next write detects a closed pipe.
func onReaderClosed(*os.File, func()) (stop func()) { return func() {} }

// Hearth is a home relay that apps sync through. This package defines its command line.
package main

import (
	"os"
	"syscall"
)

// Set at build time with -ldflags -X.
var (
	commit = "unknown"
	date   = "unknown"
)

func main() {
	code := run(os.Args[1:], os.Stdout, os.Stderr)
	if code > exitSignal {
		raise(syscall.Signal(code - exitSignal))
	}
	os.Exit(code)
}

package foldermanager

import (
	"os"
	"runtime/debug"
)

// gcPercent is half of Go's default. The heap of several busy folders is mostly buffers without
// pointers, so a collection is cheap, and the default would double their memory.
const gcPercent = 50

// CollectEarly applies gcPercent for the rest of the process, unless the user has set GOGC.
func CollectEarly() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(gcPercent)
	}
}

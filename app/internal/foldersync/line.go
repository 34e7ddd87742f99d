package foldersync

import (
	"sync"

	"golang.org/x/sync/semaphore"
)

// lineMemory limits the bytes of the buffers for blobs and spans.
const lineMemory = 48 << 20

// line is the connection to a relay. The folders of a process share its windows and its memory.
type line struct {
	up, down *window
}

var lines sync.Map // by the relay's URL

// lineTo returns the line to the relay at a URL.
func lineTo(url string) *line {
	l, ok := lines.Load(url)
	if !ok {
		l, _ = lines.LoadOrStore(url, newLine(minWindow))
	}
	return l.(*line) //nolint:forcetypeassert // the map holds nothing else
}

// newLine returns a line whose windows hold at least the given bytes, up to their maximum.
func newLine(least int64) *line {
	memory := semaphore.NewWeighted(lineMemory)
	return &line{
		up:   newWindow(memory, least, requestsPerWindow*blobSize),
		down: newWindow(memory, least, requestsPerWindow*spanSize),
	}
}

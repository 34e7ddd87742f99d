package foldersync

import (
	"sync"

	"hearth/app/internal/folders/flowcontrol"
)

const (
	// lineMemory limits the bytes of the buffers for blobs and spans.
	lineMemory = 48 << 20

	// smallBuffer is the size in bytes up to which a request needs no memory of the budget.
	smallBuffer = 256 << 10
)

// lines holds the line of each relay by its URL, so that the folders of a process share it.
var lines sync.Map

// lineTo returns the line to the relay at a URL.
func lineTo(url string) *flowcontrol.Line {
	l, ok := lines.Load(url)
	if !ok {
		l, _ = lines.LoadOrStore(url, newLine(flowcontrol.MinWindow))
	}
	return l.(*flowcontrol.Line) //nolint:forcetypeassert // the map holds nothing else
}

// newLine returns a line whose windows hold at least the given bytes, up to their maximum.
func newLine(least int64) *flowcontrol.Line {
	return flowcontrol.NewLine(flowcontrol.Limits{
		Memory: lineMemory,
		Least:  least,
		Up:     flowcontrol.RequestsPerWindow * blobSize,
		Down:   flowcontrol.RequestsPerWindow * spanSize,
	})
}

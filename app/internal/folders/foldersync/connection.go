package foldersync

import (
	"sync"

	"hearth/app/internal/folders/flowcontrol"
)

const (
	// connectionMemory limits the bytes of the buffers for blobs and spans.
	connectionMemory = 48 << 20

	// smallBuffer is the size in bytes up to which a request needs no memory of the budget.
	smallBuffer = 256 << 10
)

// connections holds the connection of each relay by its URL, so that the folders of a process share it.
var connections sync.Map

// connectionTo returns the connection to the relay at a URL.
func connectionTo(url string) *flowcontrol.Connection {
	c, ok := connections.Load(url)
	if !ok {
		c, _ = connections.LoadOrStore(url, newConnection(flowcontrol.MinWindow))
	}
	return c.(*flowcontrol.Connection) //nolint:forcetypeassert // the map holds nothing else
}

// newConnection returns a connection whose windows hold at least the given bytes, up to their maximum.
func newConnection(least int64) *flowcontrol.Connection {
	return flowcontrol.NewConnection(flowcontrol.Limits{
		Memory: connectionMemory,
		Least:  least,
		Up:     flowcontrol.RequestsPerWindow * blobSize,
		Down:   flowcontrol.RequestsPerWindow * spanSize,
	})
}

package protocol

import "time"

// Limits fixed by protocol v1 (docs/protocol/v1.md). Clients rely on these exact values.
const (
	// MaxBody is the largest request body, in bytes.
	MaxBody = 16 << 20

	// DefaultPageEntries is the default number of entries per page.
	DefaultPageEntries = 1000

	// MaxPageEntries is the maximum number of entries per page.
	MaxPageEntries = 10_000

	// MaxPageData is the maximum entry data per page, in bytes. A page with a single
	// entry may exceed it.
	MaxPageData = 8 << 20

	// DefaultWait is the default long poll timeout.
	DefaultWait = 30 * time.Second

	// MaxWait is the maximum long poll timeout.
	MaxWait = 60 * time.Second

	// MaxWatches is the maximum number of streams per long poll.
	MaxWatches = 64

	// MaxName is the maximum length of a stream name.
	MaxName = 64
)

// MaxEntry is the size in bytes of the largest entry that always fits in a body: MaxBody
// minus the map head, four keys, epoch, array head, entry head, identity and first
// position. It is advertised but not enforced; a batch without the optional fields can
// hold a few more bytes.
const MaxEntry = MaxBody - (1 + 4 + 5 + 1 + 5 + 17 + 9)

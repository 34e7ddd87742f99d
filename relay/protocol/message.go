package protocol

import (
	"fmt"

	"github.com/fxamacker/cbor/v2"
)

// MediaType is the content type of all v1 bodies (RFC 8949, section 9.5).
const MediaType = "application/cbor"

// Written is the response to an append.
type Written struct {
	Stream   Identity `cbor:"0,keyasint"`
	Epoch    uint32   `cbor:"1,keyasint"`
	First    uint64   `cbor:"2,keyasint"`
	Last     uint64   `cbor:"3,keyasint"`
	Repeated bool     `cbor:"4,keyasint,omitempty"` // the batch was already stored
}

// Heads is the response to a long poll.
type Heads struct {
	Heads []Head `cbor:"0,keyasint"`
}

// Head describes a watched stream whose state differs from the client's cursor.
type Head struct {
	Stream Name      `cbor:"0,keyasint"`
	ID     *Identity `cbor:"1,keyasint,omitempty"` // nil if the stream does not exist
	Head   uint64    `cbor:"2,keyasint"`
}

// Limits describes the limits that apply to a client.
type Limits struct {
	Write          bool    `cbor:"0,keyasint"`
	Body           uint64  `cbor:"1,keyasint"` // bytes
	Entry          uint64  `cbor:"2,keyasint"` // bytes
	Quota          *uint64 `cbor:"3,keyasint,omitempty"`
	Used           *uint64 `cbor:"4,keyasint,omitempty"`
	Rate           *uint64 `cbor:"5,keyasint,omitempty"` // requests per minute
	PageEntries    uint64  `cbor:"6,keyasint"`
	PageEntriesMax uint64  `cbor:"7,keyasint"`
	PageBytes      uint64  `cbor:"8,keyasint"`
	WaitMax        uint64  `cbor:"9,keyasint"` // seconds
	Watches        uint64  `cbor:"10,keyasint"`
}

// Problem is the body of a refusal. Code is machine-readable; Message is for display.
type Problem struct {
	Code    Code    `cbor:"0,keyasint"`
	Message string  `cbor:"1,keyasint"`
	Head    *uint64 `cbor:"2,keyasint,omitempty"` // with cursor_ahead and out_of_place
	Epoch   *uint32 `cbor:"3,keyasint,omitempty"` // with epoch_behind
	Limit   *uint64 `cbor:"4,keyasint,omitempty"` // with too_large and quota_exceeded, in bytes
	Retry   *uint64 `cbor:"5,keyasint,omitempty"` // with rate_limited and busy, in seconds
}

// encoding uses definite lengths, shortest heads and struct field order, which is also
// key order. Nil slices encode as empty arrays because the protocol does not allow null.
var encoding = func() cbor.EncMode {
	mode, err := cbor.EncOptions{NilContainers: cbor.NilContainerAsEmpty}.EncMode()
	if err != nil {
		panic(fmt.Sprintf("protocol: invalid CBOR options: %v", err)) // the options are constant
	}
	return mode
}()

// Encode returns the encoding of a message other than a batch or a page.
func Encode[M Written | Heads | Limits | Problem | BlobStreams | BlobPage | BlobInfo | BlobCheck](message M) []byte {
	b, err := encoding.Marshal(message)
	if err != nil {
		panic(fmt.Sprintf("protocol: encoding %T: %v", message, err)) // these types always encode
	}
	return b
}

// CBOR map keys of a page.
const (
	pageStream  = 0
	pageEpoch   = 1
	pageHead    = 2
	pageEntries = 3
)

// AppendPage appends a page header to dst. The caller must follow it with count entries
// encoded by [Entry.Append].
func AppendPage(dst []byte, stream Identity, epoch uint32, head uint64, count int) []byte {
	dst = appendHead(dst, majorMap, 4)
	dst = append(appendHead(append(dst, pageStream), majorBytes, uint64(len(stream))), stream[:]...)
	dst = appendHead(append(dst, pageEpoch), majorUint, uint64(epoch))
	dst = appendHead(append(dst, pageHead), majorUint, head)
	return appendHead(append(dst, pageEntries), majorArray, uint64(count))
}

package streamhttp

import (
	"net/http"
	"slices"
	"strconv"
	"time"

	"hearth/relay/protocol"
)

// answer is the encoded response of a long poll. The polls that one append wakes share it, so it is
// never modified.
type answer struct {
	heads  []protocol.Head
	body   []byte
	second int64    // when it was made, in Unix time
	length []string // the value of Content-Length
	date   []string // the value of Date; formatting it in net/http would double each poll's stack
}

// prepareAnswer sets the headers that do not depend on the result, so that waking costs less.
func (x *request) prepareAnswer() {
	header := x.w.Header()
	header.Set("Cache-Control", "no-store")
	header.Set("Content-Type", protocol.MediaType)
}

// sendHeads writes and flushes a poll's response. A client that misses it polls again.
// The response is small, so the guard's deadline for the request suffices.
func (x *request) sendHeads(heads []protocol.Head) {
	a := x.handler.answerFor(heads)
	header := x.w.Header()
	header["Content-Length"] = a.length
	header["Date"] = a.date

	// Keep the client from sending its next poll on a connection that is about to close.
	if x.handler.options.Closing() {
		header.Set("Connection", "close")
	}

	x.headerSent = true
	x.w.WriteHeader(http.StatusOK)
	_, _ = x.w.Write(a.body)
	_ = http.NewResponseController(x.w).Flush()
}

// answerFor encodes heads, unless the previous poll had the same result in the same second.
func (h *Handler) answerFor(heads []protocol.Head) *answer {
	now := time.Now()
	last := h.lastAnswer.Load()
	if last != nil && last.second == now.Unix() && slices.EqualFunc(last.heads, heads, sameHead) {
		return last
	}

	body := protocol.Encode(protocol.Heads{Heads: heads})
	a := &answer{
		heads: heads, body: body, second: now.Unix(),
		length: []string{strconv.Itoa(len(body))}, date: []string{now.UTC().Format(http.TimeFormat)},
	}
	h.lastAnswer.Store(a)
	return a
}

func sameHead(a, b protocol.Head) bool {
	sameID := a.ID == b.ID || a.ID != nil && b.ID != nil && *a.ID == *b.ID
	return sameID && a.Stream == b.Stream && a.Head == b.Head
}

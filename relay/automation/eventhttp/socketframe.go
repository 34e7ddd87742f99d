package eventhttp

import (
	"encoding/binary"
	"math"
	"strings"
	"unicode/utf8"

	"github.com/coder/websocket"
)

// The first byte of an unfragmented frame: FIN and opcode (RFC 6455, section 5.2).
const (
	textFrame  = 0x81
	closeFrame = 0x88
	pingFrame  = 0x89
	pongFrame  = 0x8a
)

// maxReason limits a close reason, in bytes (RFC 6455, section 5.5).
const maxReason = 125 - 2

// appendHeader appends the frame header for a payload of size bytes. Server frames are
// not masked.
func appendHeader(dst []byte, kind byte, size int) []byte {
	switch dst = append(dst, kind); {
	case size <= 125:
		return append(dst, byte(size))
	case size <= math.MaxUint16:
		return binary.BigEndian.AppendUint16(append(dst, 126), uint16(size))
	default:
		return binary.BigEndian.AppendUint64(append(dst, 127), uint64(size))
	}
}

// appendTextHeader appends the header of a text frame.
func appendTextHeader(dst []byte, size int) []byte { return appendHeader(dst, textFrame, size) }

func newFrame(kind byte, message []byte) []byte {
	return append(appendHeader(make([]byte, 0, len(message)+10), kind, len(message)), message...)
}

// newCloseFrame returns a close frame. It truncates the reason at a rune boundary.
func newCloseFrame(code websocket.StatusCode, reason string) []byte {
	if len(reason) > maxReason {
		end := maxReason - len("…")
		for !utf8.RuneStart(reason[end]) {
			end--
		}
		reason = strings.TrimSpace(reason[:end]) + "…"
	}
	return newFrame(closeFrame, append(binary.BigEndian.AppendUint16(nil, uint16(code)), reason...))
}

// closeCode returns the status code of a close frame.
func closeCode(frame []byte) websocket.StatusCode {
	if len(frame) < 4 {
		return websocket.StatusNoStatusRcvd
	}
	return websocket.StatusCode(binary.BigEndian.Uint16(frame[2:]))
}

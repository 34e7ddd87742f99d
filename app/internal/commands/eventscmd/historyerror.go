package eventscmd

import (
	"fmt"

	"hearth/internal/base/escape"
	"hearth/relay/automation"
	"hearth/relay/protocol"
)

// resetHeader carries the reason why the relay has refused a cursor.
const resetHeader = "Hearth-Reset"

// historyError means that a cursor is not part of a stream's history.
type historyError struct {
	stream string
	reason string          // from resetHeader
	cursor protocol.Cursor // refused
	found  protocol.Cursor // in today's stream; zero if that does not exist
}

func (e *historyError) Error() string {
	name := escape.Quote(e.stream)
	switch {
	case e.found == protocol.Cursor{}:
		return fmt.Sprintf("stream %s does not exist; it may have been erased, or lost in a restore", name)
	case e.reason == automation.StreamReplaced:
		return fmt.Sprintf("stream %s was replaced, or the cursor belongs to another stream", name)
	case e.reason == automation.CursorAhead:
		return fmt.Sprintf("the history of stream %s has changed, possibly by a restore: it now ends before position %d", name, e.cursor.Seq)
	default:
		return fmt.Sprintf("the history of stream %s has changed, possibly by a restore: it differs at or before position %d", name, e.cursor.Seq)
	}
}

// Hint says what to do.
func (e *historyError) Hint() string { return "run the command again to read the stream as it is now" }

package reflex

// Fragments that turn an envelope into an event frame (contract, "Server frames"). The
// cursor is an extension.
const (
	framePrefix  = `{"type":"event",`
	cursorPrefix = `,"cursor":"`
	cursorSuffix = `"}`
)

// eventFrame is an entry rendered as a frame for subscribers.
type eventFrame struct {
	renderedEntry
	cursor string // the entry's cursor; empty during the replay
}

// size returns the encoded length.
func (f eventFrame) size() int {
	size := len(framePrefix) - len("{") + f.renderedEntry.size()
	if f.cursor != "" {
		size += len(cursorPrefix) + len(f.cursor) + len(cursorSuffix) - len("}")
	}
	return size
}

func (f eventFrame) append(dst []byte) []byte {
	dst = append(dst, framePrefix...)
	f.head = f.head[len("{"):]
	dst = f.renderedEntry.append(dst)
	if f.cursor == "" {
		return dst
	}
	dst = append(dst[:len(dst)-len("}")], cursorPrefix...)
	return append(append(dst, f.cursor...), cursorSuffix...)
}

package admin

// Answer is the outcome of a read from a cursor.
type Answer string

// AnswerEntries means that the cursor is valid. The other values are refusal codes.
const (
	AnswerEntries  Answer = "entries"
	AnswerReplaced Answer = "stream_replaced"
	AnswerAhead    Answer = "cursor_ahead"
	AnswerDiverged Answer = "cursor_diverged"
)

// Verdict is the result of checking a cursor against a stream.
type Verdict struct {
	Answer   Answer `json:"answer"`
	Position uint64 `json:"position"` // the cursor's position
	Identity string `json:"identity"` // the stream identity in the cursor
	Head     uint64 `json:"head"`     // the stream's head
	Behind   uint64 `json:"behind"`   // number of entries after a valid cursor
}

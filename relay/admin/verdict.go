package admin

import "hearth/relay/protocol"

// AnswerEntries is the answer for a valid cursor. Every other answer is the code of a refusal.
const AnswerEntries protocol.Code = "entries"

// Verdict is the result of checking a cursor against a stream.
type Verdict struct {
	Answer   protocol.Code `json:"answer"`
	Position uint64        `json:"position"` // the cursor's position
	Identity string        `json:"identity"` // the stream identity in the cursor
	Head     uint64        `json:"head"`     // the stream's head
	Behind   uint64        `json:"behind"`   // number of entries after a valid cursor
}

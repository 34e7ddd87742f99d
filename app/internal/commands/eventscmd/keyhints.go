package eventscmd

import (
	"context"
	"fmt"
	"iter"
	"slices"

	"hearth/app/internal/terminal"
	"hearth/internal/data/appstate"
	"hearth/internal/data/seal"
	"hearth/relay/browse"
)

const (
	// keyHintsFile, in the data folder, lists key hints, newest first. It is a cache without
	// secrets. A hint that is wrong, or that a concurrent command overwrites, costs one more search.
	keyHintsFile = "key-hints.json"

	// maxKeyHints keeps that file below 25 kB.
	maxKeyHints = 256
)

// keyHint locates a key entry that a changed passphrase has opened. A stream can have several
// hints, because jobs can use different passphrases.
type keyHint struct {
	Stream   string `json:"stream"` // the identity
	Position uint64 `json:"position"`
}

var _ browse.KeyHinter = (*eventSource)(nil)

// HintedKeyEntries implements [browse.KeyHinter].
func (s *eventSource) HintedKeyEntries(ctx context.Context) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		for _, position := range s.hintedPositions() {
			// The relay takes only a backward read from position 1 for a key lookup. Any other
			// range would list a device that only writes as a reader.
			page, err := s.getRecords(ctx, 1, fmt.Sprintf("before_seq=%d&last=1", position+1))
			if err != nil {
				continue // the search reports an error that matters
			}
			if !yield(page[0].Data) {
				return
			}
		}
	}
}

// hintedPositions returns the positions of the stream's newest hints.
func (s *eventSource) hintedPositions() []uint64 {
	var positions []uint64
	for _, hint := range loadKeyHints(s.relay.Folder) {
		inRange := 1 < hint.Position && hint.Position <= s.stream.Head
		if hint.Stream == s.stream.Identity && inRange {
			positions = append(positions, hint.Position)
		}
	}
	return positions[:min(len(positions), seal.MaxLaterKeys)]
}

// SaveKeyHint implements [browse.KeyHinter]. A failure causes only a warning.
func (s *eventSource) SaveKeyHint(position uint64) {
	hint := keyHint{Stream: s.stream.Identity, Position: position}
	hints := loadKeyHints(s.relay.Folder)
	hints = slices.DeleteFunc(hints, func(old keyHint) bool { return old == hint })
	hints = slices.Insert(hints, 0, hint)
	hints = hints[:min(len(hints), maxKeyHints)]

	err := appstate.WriteJSON(s.relay.Folder, keyHintsFile, hints)
	if err != nil {
		text := fmt.Sprintf("each run searches the stream for its key entry until it can write %s in the data folder: %v", keyHintsFile, err)
		terminal.PrintWarning(s.relay.Stderr, text)
	}
}

func loadKeyHints(folder string) []keyHint {
	return appstate.ReadOptional[[]keyHint](folder, keyHintsFile, nil)
}

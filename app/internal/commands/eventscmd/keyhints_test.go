package eventscmd

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"hearth/app/internal/attach"
	"hearth/internal/data/appstate"
	"hearth/relay/client"
)

func TestBadKeyHintsAreHarmless(t *testing.T) {
	r := newLossyRelay(t)
	check(t, r.append(r.open(appendPassphrase), "one"))
	app, err := client.Open(t.Context(), client.Options{Relay: client.Relay{URL: r.url}, Stream: "notes", Passphrase: appendPassphrase})
	check(t, err)
	defer app.Close()
	check(t, app.ChangePassphrase(t.Context(), "changed"))

	var warnings strings.Builder
	stream := entryStream{relay: attach.Flags{}.NewClient(r.dir), name: "notes"}
	stream.relay.Stderr = &warnings
	defer stream.relay.Close()
	unlock := func() {
		t.Helper()
		_, err := stream.unlock(t.Context(), "changed")
		check(t, err)
	}

	unlock()
	identity := r.open("changed").identity.String()
	want := keyHint{Stream: identity, Position: 3}
	if got := loadKeyHints(r.dir); !slices.Equal(got, []keyHint{want}) {
		t.Fatalf("got the hints %v, want %v", got, want)
	}
	if _, err := stream.unlock(t.Context(), "wrong"); err == nil {
		t.Error("a wrong passphrase unlocks the stream")
	}

	path := filepath.Join(r.dir, keyHintsFile)
	texts := []string{"", "null", "{", `[{"position":-1}]`}
	for _, position := range []uint64{0, 1, 2, 4, 1<<64 - 1} {
		texts = append(texts, fmt.Sprintf(`[{"stream":%q,"position":%d}]`, identity, position))
	}
	for _, text := range texts {
		check(t, os.WriteFile(path, []byte(text), 0o600))
		unlock()
		if got := loadKeyHints(r.dir); slices.Index(got, want) != 0 {
			t.Errorf("after %q: got the hints %v, want %v first", text, got, want)
		}
	}

	others := slices.Repeat([]keyHint{{Stream: "other", Position: 3}}, maxKeyHints)
	check(t, appstate.WriteJSON(r.dir, keyHintsFile, others))
	unlock()
	if got := loadKeyHints(r.dir); len(got) != maxKeyHints || got[0] != want {
		t.Errorf("got %d hints, want %d with %v first", len(got), maxKeyHints, want)
	}
	if warnings.Len() > 0 {
		t.Errorf("got the warnings %q", &warnings)
	}

	check(t, os.Remove(path))
	check(t, os.Mkdir(path, 0o700)) // even root cannot replace it
	unlock()
	if !strings.Contains(warnings.String(), keyHintsFile) {
		t.Errorf("got the warnings %q, want the name of the file", &warnings)
	}
}

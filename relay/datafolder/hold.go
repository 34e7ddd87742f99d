package datafolder

import (
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"time"

	"hearth/internal/base/clock"
	"hearth/internal/data/appstate"
)

// holdState is the stored state of a [Hold]. Releases up to 0.12 store none.
type holdState string

const (
	holdOff    holdState = "off"
	holdOn     holdState = "on"     // a restore awaits its takeover
	holdEnding holdState = "ending" // the states resume as soon as no original runs
)

// holdFile is the content of [HoldFile].
type holdFile struct {
	Restored time.Time `json:"restored"` // zero if no backup was restored
	Hold     holdState `json:"hold"`
}

// readHoldFile reads the file of the data folder dir. A damaged file counts as a restore, at the
// time at which the file was written, that awaits its takeover.
func readHoldFile(dir string) (holdFile, error) {
	info, err := os.Stat(filepath.Join(dir, HoldFile))
	if err != nil {
		return holdFile{Hold: holdOff}, nil //nolint:nilerr // most data folders have no such file
	}

	saved := holdFile{Restored: info.ModTime()}
	if _, err := appstate.ReadRequired(dir, HoldFile, &saved); err != nil {
		return holdFile{Restored: info.ModTime(), Hold: holdOn}, err
	}
	return saved, nil
}

// MayBeTestRestore reports whether the latest restore into the data folder dir awaits its takeover,
// or was made by a release that recorded no takeover.
func MayBeTestRestore(dir string) bool {
	saved, _ := readHoldFile(dir) // the restore replaces a damaged file
	return saved.Hold != holdOff && saved.Hold != holdEnding
}

// RecordRestore saves the time of a restore in the data folder dir, and whether it starts a [Hold].
func RecordRestore(dir string, t time.Time, hold bool) error {
	saved := holdFile{Restored: t.UTC(), Hold: holdOff}
	if hold {
		saved.Hold = holdOn
	}
	return appstate.WriteJSON(dir, HoldFile, saved)
}

// Hold keeps a second relay from calling devices by itself. It is active from a restore into
// another data folder until the takeover, and in a copied data folder while the original runs.
// A copy does not wait for a takeover, because on FUSE each boot can look like a copy.
//
// A Hold is safe for concurrent use.
type Hold struct {
	dir    string
	log    *slog.Logger
	loaded time.Time
	isCopy func() bool

	mu    sync.Mutex
	saved holdFile
}

// LoadHold returns the hold of the data folder dir. The caller holds the folder's lock.
func LoadHold(dir string, log *slog.Logger) *Hold {
	saved, err := readHoldFile(dir)
	if err != nil {
		log.Warn("assuming a restore that awaits its takeover", "error", err)
	}

	isCopy := sync.OnceValue(func() bool { return Original(dir) != "" })
	return &Hold{dir: dir, log: log, loaded: clock.Now(), isCopy: isCopy, saved: saved}
}

func (h *Hold) file() holdFile {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.saved
}

// Restored returns when a backup was last restored into the data folder, or the zero time.
func (h *Hold) Restored() time.Time { return h.file().Restored }

// AwaitsTakeover reports whether a restore has started the hold, and no takeover has ended it.
func (h *Hold) AwaitsTakeover() bool { return h.file().Hold == holdOn }

// RunningOriginal returns the [Original] of the data folder if a relay runs there, or "".
func (h *Hold) RunningOriginal() string {
	if !h.isCopy() {
		return ""
	}
	original := Original(h.dir)
	if original == "" {
		return ""
	}

	type runFile struct {
		Link bool `json:"link"`
	}
	running, err := IsRunning(original)
	stopped := !running && err == nil
	if stopped || appstate.ReadOptional[runFile](original, RunFile, nil).Link {
		return ""
	}
	return original
}

// Check reports whether the hold is active. The events before since belong to the other relay too.
// Once Check has found a running original, [Hold.Ended] reports its stop, also after a restart.
func (h *Hold) Check() (since time.Time, active bool) {
	if h.RunningOriginal() != "" {
		h.note(holdEnding)
		return h.loaded, true
	}

	saved := h.file()
	if saved.Restored.After(h.loaded) { // the restore had a wrong clock
		saved.Restored = h.loaded
	}
	return saved.Restored, saved.Hold == holdOn
}

// End ends the hold that a restore has started, if any.
func (h *Hold) End() error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.saved.Hold != holdOn {
		return nil
	}

	ended := holdFile{Restored: h.saved.Restored, Hold: holdEnding}
	if err := appstate.WriteJSON(h.dir, HoldFile, ended); err != nil {
		return err
	}
	h.saved = ended
	return nil
}

// Ended reports whether the hold has ended since the last call to [Hold.Forget].
func (h *Hold) Ended() bool { return h.file().Hold == holdEnding && h.RunningOriginal() == "" }

// Forget records that the relay has resumed its states after the hold.
func (h *Hold) Forget() { h.note(holdOff) }

// note sets the state, unless a restore awaits its takeover. It only logs a failure to save the
// state, because that must not stall the runs.
func (h *Hold) note(state holdState) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.saved.Hold == holdOn || h.saved.Hold == state {
		return
	}

	h.saved.Hold = state
	if err := appstate.WriteJSON(h.dir, HoldFile, h.saved); err != nil {
		h.log.Warn("cannot save the state of the hold", "error", err)
	}
}

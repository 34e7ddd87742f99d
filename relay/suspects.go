package relay

import (
	"context"
	"path/filepath"
	"time"

	"hearth/internal/data/appstate"
	"hearth/relay/datafolder"
	"hearth/relay/store"
)

// suspectsTimeout is how long verifySuspects may delay the start. The regular verification does the rest.
const suspectsTimeout = 10 * time.Second

// verifySuspects verifies what was corrupt when the relay last ran, so that a restart neither hides
// the problem nor accepts writes to such a stream. The data may have been restored since.
func (r *Relay) verifySuspects(ctx context.Context) {
	suspects := appstate.ReadOptional[[]store.Ref](r.dir, datafolder.SuspectsFile, r.options.Logger)
	ctx, cancel := context.WithTimeout(ctx, suspectsTimeout)
	defer cancel()

	for _, ref := range suspects {
		v, _ := r.store.Verify(ctx, store.Verify{Only: ref}) // the store records a corrupt stream
		r.recordFaults(v.Faults)
	}
}

// saveSuspects notes the corrupt streams for the next start. The zero Ref stands for the whole database.
func (r *Relay) saveSuspects() {
	var suspects []store.Ref
	for _, d := range r.store.Damaged() {
		suspects = append(suspects, d.Ref)
	}
	if r.verifyError.Load() != nil {
		suspects = append(suspects, store.Ref{})
	}

	var err error
	if len(suspects) > 0 {
		err = appstate.WriteJSON(r.dir, datafolder.SuspectsFile, suspects)
	} else if r.lastVerified.Load() != nil {
		err = appstate.Remove(filepath.Join(r.dir, datafolder.SuspectsFile))
	}
	if err != nil {
		r.options.Logger.Warn("cannot save which streams are corrupt", "error", err)
	}
}

package telemetry

import (
	"context"
	"encoding/json"
	"path/filepath"
	"time"

	"hearth/internal/appstate"
	"hearth/internal/wake"
	"hearth/relay/console"
	"hearth/relay/durable"
)

const (
	// refusalSaveInterval is how much history a crash can lose. Requests never wait for
	// the file. An even number of seconds shares the wake-ups of the relay's other polls.
	refusalSaveInterval = 4 * time.Second

	// maxSavedMessage limits a saved message, which may quote client input, in bytes.
	maxSavedMessage = 1 << 10
)

// loadRefusals restores the saved list. An unreadable file must not stop the relay.
func (o *Observer) loadRefusals() {
	dir, name := filepath.Split(o.refusalFile)
	list := appstate.ReadOptional[[]console.Refusal](dir, name, o.logger)
	o.refusals.list = list[:min(len(list), maxRefusals)]
}

// Run saves new refusals periodically until ctx is done.
func (o *Observer) Run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-wake.Aligned(refusalSaveInterval):
			o.SaveRefusals()
		}
	}
}

// SaveRefusals writes the list if it has changed, and logs the first of a series of
// failures. It must not be called during Run.
func (o *Observer) SaveRefusals() {
	count := o.refusals.count()
	if count == o.savedRefusals {
		return
	}
	list := o.refusals.recent()
	for i := range list {
		if message := list[i].Message; len(message) > maxSavedMessage {
			list[i].Message = message[:maxSavedMessage] + "…"
		}
	}
	data, err := json.Marshal(list)
	if err == nil {
		err = durable.WriteFile(o.refusalFile, data)
	}
	if err == nil {
		o.savedRefusals = count
	} else if !o.saveFailed {
		o.logger.Warn("cannot save the recent refusals", "error", err)
	}
	o.saveFailed = err != nil
}

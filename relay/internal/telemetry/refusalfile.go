package telemetry

import (
	"context"
	"encoding/json"
	"log/slog"
	"slices"
	"time"

	"hearth/internal/base/wake"
	"hearth/internal/data/appstate"
	"hearth/relay/console"
	"hearth/relay/durable"
)

const (
	// refusalSaveInterval is how much history a crash can lose. Requests never wait for
	// the file. An even number of seconds shares the wake-ups of the relay's other polls.
	refusalSaveInterval = 4 * time.Second

	refusalFileName = "refusals.json"
)

// SavedRefusals returns the list that the relay of the data folder dir has saved. An unreadable file
// must not stop the relay, so it counts as empty.
func SavedRefusals(dir string, logger *slog.Logger) []console.Refusal {
	list := appstate.ReadOptional[[]console.Refusal](dir, refusalFileName, logger)
	list = slices.DeleteFunc(list, func(r console.Refusal) bool { return r.Code == "" })
	return list[:min(len(list), maxRefusals)]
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
	data, err := json.Marshal(o.refusals.recent())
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

package telemetry

import (
	"cmp"
	"context"
	"encoding/json"
	"log/slog"
	"time"

	"hearth/internal/base/cause"
	"hearth/internal/base/durable"
	"hearth/internal/base/wake"
	"hearth/internal/data/appstate"
	"hearth/relay/admin"
	"hearth/relay/protocol"
)

const (
	// refusalSaveInterval is how much history a crash can lose. Requests never wait for
	// the file. An even number of seconds shares the wake-ups of the relay's other polls.
	refusalSaveInterval = 4 * time.Second

	refusalFileName = "refusals.json"
)

// savedRefusal is a [admin.Refusal] with the keys of the file, which differ from those of the routes.
type savedRefusal struct {
	Code       protocol.Code `json:"Code"`
	Status     int           `json:"Status"`
	Message    string        `json:"Message"`
	Cause      cause.Code    `json:"Cause,omitempty"`
	Action     admin.Action  `json:"Action"`
	Space      string        `json:"Space"`
	Stream     string        `json:"Stream"`
	Client     string        `json:"Client"`
	Key        string        `json:"Key"`
	Hook       string        `json:"Hook,omitempty"`
	Folder     bool          `json:"Folder,omitempty"`
	Method     string        `json:"Method,omitempty"`
	Path       string        `json:"Path,omitempty"`
	HasCursor  bool          `json:"HasCursor,omitempty"`
	Position   uint64        `json:"Position"`
	Head       uint64        `json:"Head"`
	Epoch      uint32        `json:"Epoch"`
	Limit      uint64        `json:"Limit"`
	Used       uint64        `json:"Used,omitempty"`
	BatchEpoch uint32        `json:"BatchEpoch,omitempty"`
	First      time.Time     `json:"First"`
	Last       time.Time     `json:"Last"`
	Times      int           `json:"Times"`
}

// SavedRefusals returns the list that the relay of the data folder dir has saved. An unreadable file
// must not stop the relay, so it counts as empty.
func SavedRefusals(dir string, logger *slog.Logger) []admin.Refusal {
	var list []admin.Refusal
	for _, saved := range appstate.ReadOptional[[]savedRefusal](dir, refusalFileName, logger) {
		if saved.Code != "" {
			saved.Cause = cmp.Or(saved.Cause, cause.OfStored(saved.Message))
			list = append(list, admin.Refusal(saved))
		}
	}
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
	data, err := encodeRefusals(o.refusals.recent())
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

func encodeRefusals(list []admin.Refusal) ([]byte, error) {
	saved := make([]savedRefusal, len(list))
	for i, r := range list {
		saved[i] = savedRefusal(r)
	}
	return json.Marshal(saved)
}

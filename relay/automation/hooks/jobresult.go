package hooks

import (
	"context"
	"slices"

	"hearth/relay/admin"
	"hearth/relay/admin/jobs"
	"hearth/relay/store"
)

// A search for a job's result has the limits of an absence's search for an older event.
const (
	maxSearchEvents = 200_000
	maxSearchBytes  = 256 << 20
	searchStep      = 100 // events per read; most searches end within a few
)

// jobResult is a job's newest success or failure, up to one event of its stream.
//
// It comes from the stream and not from the requests, so the order of the events decides a race.
// The link names the history that was searched. After a crash or a run of an older release, only the
// later events need a search. After a restore or an erasure, a lost link voids the result.
type jobResult struct {
	Result string `json:"result,omitempty"` // empty if the search found none
	Link   string `json:"link"`             // empty before the first search

	// Words reports that the search knew all words for a failure. In 0.10, only "fail" counted.
	Words bool `json:"words,omitempty"`
}

// JobResults implements [admin.Editor].
func (r *Registry) JobResults(ctx context.Context) (map[string]string, error) {
	r.mu.Lock()
	hooks := slices.Clone(r.hooks)
	r.mu.Unlock()

	results := make(map[string]string)
	for _, h := range hooks {
		state := h.snapshot()
		if !jobs.Is(state.Hook) {
			continue
		}

		job, err := r.searchResult(ctx, h, state.Hook, state.Job)
		if err != nil {
			continue // the stream is missing or unreadable
		}
		h.setJobResult(job)
		results[state.Name] = job.Result
	}
	return results, ctx.Err()
}

// searchResult brings known up to the head of the stream. If it reaches a limit, the job has no
// result, because the events beyond the limit may contradict known. It also gives h the reports
// that a crash has kept it from saving.
func (r *Registry) searchResult(ctx context.Context, h *hook, hook admin.Hook, known jobResult) (jobResult, error) {
	ref := store.Ref(hook.Ref())
	stream, err := r.store.Stream(ctx, ref)
	if err != nil {
		return jobResult{}, err
	}

	found := jobResult{Link: stream.Link.String(), Words: true}
	isCurrent := known.Words || known.Result != "ok"
	if found.Link == known.Link && isCurrent {
		return known, nil
	}

	types := jobs.ResultTypes(hook)
	size := 0
	for last := stream.Head; last > 0 && stream.Head-last < maxSearchEvents && size < maxSearchBytes; {
		records, err := r.store.Back(ctx, ref, last+1, searchStep)
		if err != nil || len(records) == 0 { // the stream was erased meanwhile
			return jobResult{}, err
		}

		for _, record := range records {
			if record.Link.String() == known.Link {
				found.Result = known.Result
				if isCurrent {
					return found, nil
				}
			}

			e, err := store.ReadEnvelope(record.Data)
			if err != nil {
				return jobResult{}, err
			}
			if known.Link == "" && e.TS.Before(hook.Created) { // a deleted job may have had the name
				return found, nil
			}

			eventType, _ := store.Text(e.Type) // an invalid type matches nothing
			if jobs.IsReport(hook, eventType) {
				h.recoverLastEvent(admin.HookEvent{At: record.WrittenAt.UTC(), Type: eventType, Position: record.Seq})
			}
			if slices.Contains(types, eventType) {
				found.Result = jobs.Result(hook, record.Data)
				return found, nil
			}
			size += len(record.Data)
		}
		last -= uint64(len(records))
	}
	return found, nil
}

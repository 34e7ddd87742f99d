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

	byStream := make(map[store.Ref][]*jobSearch)
	for _, h := range hooks {
		state := h.snapshot()
		if jobs.Is(state.Hook) {
			ref := store.Ref(state.Ref())
			byStream[ref] = append(byStream[ref], &jobSearch{hook: h, spec: state.Hook, known: state.Job})
		}
	}

	results := make(map[string]string)
	for ref, searches := range byStream {
		err := r.searchResults(ctx, ref, searches)
		for _, s := range searches {
			if err != nil && !s.done {
				continue // the stream is missing or unreadable
			}
			s.hook.setJobResult(s.found)
			results[s.spec.Name] = s.found.Result
		}
	}
	return results, ctx.Err()
}

// jobSearch brings the known result of one job up to the head of its stream.
type jobSearch struct {
	hook  *hook
	spec  admin.Hook
	known jobResult
	found jobResult
	done  bool
}

// isCurrent reports whether the known result needs no second search.
func (s *jobSearch) isCurrent() bool { return s.known.Words || s.known.Result != "ok" }

// searchResults runs the searches of one stream in one pass. If it reaches a limit, the remaining
// jobs have no result, because the events beyond the limit may contradict their known results. It
// also gives the hooks the reports that a crash has kept them from saving.
func (r *Registry) searchResults(ctx context.Context, ref store.Ref, searches []*jobSearch) error {
	stream, err := r.store.Stream(ctx, ref)
	if err != nil {
		return err
	}

	p := newJobPass(searches, stream.Link.String())
	size := 0
	for last := stream.Head; p.open > 0 && last > 0 && stream.Head-last < maxSearchEvents && size < maxSearchBytes; {
		records, err := r.store.Back(ctx, ref, last+1, searchStep)
		if err != nil {
			return err
		}
		if len(records) == 0 {
			return &store.NotFoundError{Ref: ref} // the stream was erased meanwhile
		}

		for _, record := range records {
			if err := p.visit(record); err != nil || p.open == 0 {
				return err
			}
			size += len(record.Data)
		}
		last -= uint64(len(records))
	}
	return nil
}

// jobPass gives the events of a stream, newest first, to the searches that they concern.
type jobPass struct {
	all    []*jobSearch
	open   int                     // searches that are not done
	byLink map[string][]*jobSearch // by the link of the known result
	byType map[string][]*jobSearch // by the type of their reports; filled on demand
	first  []*jobSearch            // jobs without an earlier search, newest first
}

// maxCachedTypes limits jobPass.byType, because any client can publish to the stream.
const maxCachedTypes = 4 * maxHooks

func newJobPass(searches []*jobSearch, head string) *jobPass {
	p := &jobPass{all: searches, open: len(searches), byLink: make(map[string][]*jobSearch), byType: make(map[string][]*jobSearch)}
	for _, s := range searches {
		s.found = jobResult{Link: head, Words: true}
		switch {
		case s.known.Link == head && s.isCurrent():
			s.found = s.known
			p.finish(s)
		case s.known.Link == "":
			p.first = append(p.first, s)
		default:
			p.byLink[s.known.Link] = append(p.byLink[s.known.Link], s)
		}
	}

	slices.SortFunc(p.first, func(a, b *jobSearch) int { return b.spec.Created.Compare(a.spec.Created) })
	return p
}

func (p *jobPass) finish(s *jobSearch) {
	if !s.done {
		s.done = true
		p.open--
	}
}

// visit applies the next older event.
func (p *jobPass) visit(record store.Record) error {
	for _, s := range p.byLink[record.Link.String()] {
		if s.done {
			continue
		}
		s.found.Result = s.known.Result
		if s.isCurrent() {
			p.finish(s)
		}
	}

	e, err := store.ReadEnvelope(record.Data)
	if err != nil {
		return err
	}
	for len(p.first) > 0 && e.TS.Before(p.first[0].spec.Created) { // a deleted job may have had the name
		p.finish(p.first[0])
		p.first = p.first[1:]
	}

	eventType, _ := store.Text(e.Type) // an invalid type matches nothing
	for _, s := range p.reporters(eventType) {
		if s.done {
			continue
		}
		s.hook.recoverLastEvent(admin.HookEvent{At: record.WrittenAt.UTC(), Type: eventType, Position: record.Seq})
		if slices.Contains(jobs.ResultTypes(s.spec), eventType) {
			s.found.Result = jobs.Result(s.spec, record.Data)
			p.finish(s)
		}
	}
	return nil
}

// reporters returns the searches of the jobs that publish events of a type.
func (p *jobPass) reporters(eventType string) []*jobSearch {
	list, cached := p.byType[eventType]
	if cached {
		return list
	}

	for _, s := range p.all {
		if jobs.IsReport(s.spec, eventType) {
			list = append(list, s)
		}
	}
	if len(p.byType) < maxCachedTypes {
		p.byType[eventType] = list
	}
	return list
}

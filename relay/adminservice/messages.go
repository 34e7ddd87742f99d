package adminservice

import (
	"cmp"
	"context"
	"slices"
	"time"

	"hearth/internal/data/foldername"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/relay/automation/outbox"
	"hearth/relay/systemevents"
)

// Awake returns the time since the relay started or its computer woke.
func (svc *Service) Awake() time.Duration { return svc.uptime.get() }

// Messages returns one message for each kind of problem in list that goes to channels.
func (svc *Service) Messages(ctx context.Context, list problem.List) (messages []systemevents.Message) {
	ctx, cancel := context.WithTimeout(ctx, stalledAfter)
	defer cancel()

	prefix := cmp.Or(svc.relay.Name, "Hearth") + ": "
	for i, p := range list {
		switch {
		case !problem.KindOf(p.Code).On(problem.Channels | problem.ChannelsLater), p.Code == problem.DeviceSilent:
		case i > 0 && list[i-1].Code == p.Code:
			messages[len(messages)-1].Text += "\n" + p.String()
		default:
			title := prefix + problem.KindOf(p.Code).Title
			messages = append(messages, systemevents.Message{Kind: string(p.Code), Title: title, Text: p.String(), Incidents: svc.incidents(ctx, p.Code)})
		}
	}
	if list.Has(problem.DeviceSilent) {
		messages = append(messages, svc.silenceMessages(ctx, prefix)...)
	}
	return messages
}

// incidents returns all rules, streams, spaces or mass changes that have a problem, whose text names only a
// few. It leaves out what it cannot read, because a failing database is a problem of its own.
func (svc *Service) incidents(ctx context.Context, code admin.ProblemCode) (list []systemevents.Incident) {
	add := func(id, name string) {
		list = append(list, systemevents.Incident{ID: id, Name: name})
	}

	switch code {
	case problem.Corrupt:
		for _, d := range svc.store.Damaged() {
			add(qualifiedName(d.Ref), foldername.Readable(d.Name))
		}
	case problem.BlobsLost:
		streams, _ := svc.store.BlobStreams(ctx)
		for _, s := range streams {
			if s.Lost > 0 {
				add(qualifiedName(s.Ref), foldername.Readable(s.Name))
			}
		}
	case problem.DeadLetters:
		rules, _ := svc.Rules(ctx)
		for _, r := range rules {
			if slices.ContainsFunc(r.Streams, func(s admin.RuleInStream) bool { return s.Letters > 0 }) {
				add(r.Space+"/"+r.Name, r.Name)
			}
		}
	case problem.AlertsUndelivered:
		runs, _ := svc.deadRuns(ctx)
		for i := range runs {
			d := outbox.DeliveryOf(&runs[i])
			if len(d.Undelivered()) > 0 {
				add(runs[i].Space+"/"+runs[i].Rule, runs[i].Rule)
			}
		}
	case problem.EndWaiting:
		for _, end := range svc.relay.Runs.OverdueEnds(ctx) {
			add(end.Space+"/"+end.Rule, end.Rule)
		}
	case problem.QuotaFull, problem.QuotaLow:
		for _, space := range svc.relay.QuotaSpaces {
			if svc.quotaProblem(space).Has(code) {
				add(space, space)
			}
		}
	case problem.MassChange:
		for _, id := range svc.massChanges() {
			add(id, "")
		}
	}

	slices.SortFunc(list, func(a, b systemevents.Incident) int { return cmp.Compare(a.ID, b.ID) })
	return slices.Compact(list)
}

package automation

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// Rules lists the unarchived rules of the caller's space, sorted by name.
func (s *Service) Rules(ctx context.Context, c Caller) ([]RuleVersion, error) {
	list, _, err := s.store.Rules(ctx, c.Space)
	if err != nil {
		return nil, err
	}
	out := []RuleVersion{}
	for _, r := range list {
		if r.Archived {
			continue
		}
		v, err := c.showRule(r)
		if err != nil {
			return nil, err
		}
		out = append(out, v)
	}
	return out, nil
}

// RuleHistory lists at most limit versions of a rule, newest first. If before is not 0,
// only lower versions are listed. A limit of 0 means DefaultRuns.
func (s *Service) RuleHistory(ctx context.Context, c Caller, rule string, before uint64, limit int) ([]RuleVersion, error) {
	limit, err := pageLimit(limit)
	if err != nil {
		return nil, err
	}
	list, err := s.store.RuleHistory(ctx, c.Space, rule, before, limit)
	if err != nil {
		return nil, err
	}
	out := make([]RuleVersion, len(list))
	for i, r := range list {
		out[i], err = c.showRule(r)
		if err != nil {
			return nil, err
		}
	}
	return out, nil
}

// Rule returns the newest version of a rule, even if it is archived.
func (s *Service) Rule(ctx context.Context, c Caller, rule string) (RuleVersion, error) {
	list, err := s.store.RuleHistory(ctx, c.Space, rule, 0, 1)
	if err != nil {
		return RuleVersion{}, err
	}
	if len(list) == 0 {
		return RuleVersion{}, &store.UnknownRuleError{Name: rule}
	}
	return c.showRule(list[0])
}

// showRule converts a stored rule to its wire form, as c may see it.
func (c Caller) showRule(r store.Rule) (RuleVersion, error) {
	if !c.managesRules() {
		hidden, err := HideParams(r.Spec)
		if err != nil {
			return RuleVersion{}, fmt.Errorf("hide the parameters of rule %.100q: %w", r.Name, err)
		}
		r.Spec = hidden
	}

	return RuleVersion{
		Rule: r.Spec, Version: r.Version, Archived: r.Archived, Provenance: orNull(r.Provenance), Actor: orNull(r.Actor),
		Reason: stringOrNil(r.Reason), At: r.At,
	}, nil
}

// WatchedStreams lists the streams in the caller's space that rules evaluate or have
// evaluated, sorted by name. Only these can have runs and dead letters.
func (s *Service) WatchedStreams(ctx context.Context, c Caller) ([]string, error) {
	list, _, err := s.store.Rules(ctx, c.Space)
	if err != nil {
		return nil, err
	}
	streams := []string{}
	for _, r := range list {
		if r.Archived {
			continue
		}
		spec, err := decodeRuleHeader(r)
		if err != nil {
			return nil, err
		}
		streams = append(streams, spec.Streams...)
	}
	watched, err := s.store.Watched(ctx)
	for _, ref := range watched {
		if ref.Space == c.Space {
			streams = append(streams, ref.Name)
		}
	}
	slices.Sort(streams)
	return slices.Compact(streams), err
}

// ruleHeader holds the fields of a rule that listings need.
type ruleHeader struct {
	Streams []string `json:"streams"`
	Enabled bool     `json:"enabled"`
}

func decodeRuleHeader(r store.Rule) (head ruleHeader, err error) {
	if err := json.Unmarshal(r.Spec, &head); err != nil {
		return head, fmt.Errorf("decode rule %.100q: %w", r.Name, err)
	}
	return head, nil
}

// RuleStatuses returns the status of each rule that applies to a stream, sorted by name.
// If only is not empty, it omits the rules with other names.
func (s *Service) RuleStatuses(ctx context.Context, c Caller, stream, only string) ([]RuleStatus, error) {
	if err := checkStream(stream); err != nil {
		return nil, err
	}
	ref := store.Ref{Space: c.Space, Name: stream}
	list, err := s.automations.Rules.StreamRules(ctx, ref, only)
	if err != nil {
		return nil, err
	}
	status, err := s.store.StandingOf(ctx, ref, only)
	if err != nil {
		return nil, err
	}
	rows := make(map[string]store.RuleStanding, len(status.Rules))
	for _, row := range status.Rules {
		rows[row.Rule] = row
	}
	statuses := []RuleStatus{}
	for _, r := range list {
		spec, err := decodeRuleHeader(r)
		if err != nil {
			return nil, err
		}
		if !slices.Contains(spec.Streams, stream) {
			continue
		}
		row := rows[r.Name]
		if row.InStep {
			row.Cursor = status.Cursor
		}
		health, err := s.automations.Rules.RuleHealth(ctx, ref, r.Name, row.LastRun)
		if err != nil {
			return nil, err
		}
		statuses = append(statuses, RuleStatus{
			Rule: r.Name, Version: r.Version, Enabled: spec.Enabled, Cursor: row.Cursor, Lag: status.Head - min(status.Head, row.Cursor),
			Generation: row.Generation, Scopes: row.Scopes, DeadLetters: row.DeadLetters, Waiting: row.Waiting, Running: row.Running,
			LastFiredAt: timeOrNil(row.LastRun), LastFired: row.LastSeq, RuleHealth: health,
		})
	}
	return statuses, nil
}

// Schedules lists the schedules of the caller's space, sorted by name, with their next
// ticks after now.
func (s *Service) Schedules(ctx context.Context, c Caller, now time.Time) ([]ScheduleStatus, error) {
	list, err := s.store.Schedules(ctx, c.Space)
	if err != nil {
		return nil, err
	}
	out := make([]ScheduleStatus, len(list))
	for i, row := range list {
		if out[i], err = ShowSchedule(row, now); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// ShowSchedule converts a stored schedule to its wire form, with its next tick after now.
func ShowSchedule(row store.Schedule, now time.Time) (ScheduleStatus, error) {
	spec, err := rules.ParseSchedule(row.Spec)
	if err != nil {
		return ScheduleStatus{}, fmt.Errorf("parse schedule %.100q: %w", row.Name, err)
	}
	out := ScheduleStatus{Schedule: row.Spec, NextTick: timeOrNil(nextTick(&spec, row.Ticks, now)), Ticks: map[string]time.Time{}}
	for stream, at := range row.Ticks {
		if isTick(&spec, row.ChangedAt, at) {
			out.Ticks[stream] = at
		}
	}
	return out, nil
}

// isTick reports whether a stream's stored time is a real tick. Before the first tick, it
// is the time at which the schedule started.
func isTick(s *rules.Schedule, changedAt, at time.Time) bool {
	if s.Cron != nil {
		return s.Next(at.Add(-time.Microsecond)).Equal(at)
	}
	return at.Sub(changedAt) >= s.Every.Time()
}

// nextTick returns the schedule's earliest next tick in any stream.
func nextTick(s *rules.Schedule, ticks map[string]time.Time, now time.Time) (next time.Time) {
	if s.Cron != nil || len(ticks) == 0 {
		return s.Next(now)
	}
	for _, last := range ticks {
		if last.Sub(now) > s.Every.Time() {
			last = now // the clock was set back; restart the interval
		}
		if at := s.Next(last); next.IsZero() || at.Before(next) {
			next = at
		}
	}
	return next
}

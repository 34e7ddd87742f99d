package consoleservice

import (
	"context"
	"errors"
	"time"

	"hearth/relay/console"
	"hearth/relay/console/render"
	"hearth/relay/reflex"
	"hearth/relay/reflex/rules"
	"hearth/relay/reflex/tell"
	"hearth/relay/store"
)

// Schedules implements [console.Automations].
func (svc *Service) Schedules(ctx context.Context) ([]console.Schedule, error) {
	list, err := svc.Store.Schedules(ctx, "")
	if err != nil {
		return nil, err
	}
	out := make([]console.Schedule, len(list))
	for i, s := range list {
		if out[i], err = toSchedule(s, time.Now()); err != nil {
			return nil, err
		}
	}
	return out, nil
}

func toSchedule(s store.Schedule, now time.Time) (console.Schedule, error) {
	status, err := reflex.ShowSchedule(s, now)
	if err != nil {
		return console.Schedule{}, err
	}
	spec, err := rules.ParseSchedule(s.Spec)
	if err != nil {
		return console.Schedule{}, err
	}
	out := console.Schedule{
		Space: s.Space, Name: s.Name, Text: indentJSON(s.Spec), Summary: render.Line(tell.Schedule(spec), maxSummaryLen), Streams: spec.Streams,
	}
	if len(spec.Warnings) > 0 {
		out.Warning = spec.Warnings[0].String()
	}
	if status.NextTick != nil {
		out.Next = *status.NextTick
	}
	for _, at := range status.Ticks {
		if at.After(out.Last) {
			out.Last = at
		}
	}
	return out, nil
}

// PutSchedule implements [console.Automations].
func (svc *Service) PutSchedule(ctx context.Context, in console.StreamRef, text string) (console.Schedule, error) {
	d, schedule, err := parseSchedule(text)
	if err != nil {
		return console.Schedule{}, err
	}
	if in, err = d.targetStream(in, schedule.Streams); err != nil {
		return console.Schedule{}, err
	}
	if err := svc.execute(ctx, in, reflex.PutSchedule{Schedule: d.spec}); err != nil {
		return console.Schedule{}, d.toTextError(err)
	}
	return svc.findSchedule(ctx, in.Space, schedule.Name)
}

// parseSchedule parses a schedule entered by the user. The error is a *console.TextError.
func parseSchedule(text string) (d draft, schedule rules.Schedule, err error) {
	all, err := parseDrafts(text)
	if err != nil {
		return d, schedule, err
	}
	if d, err = onlyDraft(all); err != nil {
		return d, schedule, err
	}
	if schedule, err = rules.ParseSchedule(d.spec); err != nil {
		err = d.toTextError(err)
	}
	return d, schedule, err
}

// TrySchedule implements [console.Automations].
func (svc *Service) TrySchedule(ctx context.Context, space, text string) ([]time.Time, error) {
	d, schedule, err := parseSchedule(text)
	if err != nil {
		return nil, err
	}
	stored, err := svc.findSchedule(ctx, space, schedule.Name)
	if err != nil && !errors.Is(err, console.ErrNotFound) {
		return nil, err
	}
	if _, err := schedule.Complete(d.spec, []byte(stored.Text)); err != nil {
		return nil, d.toTextError(err)
	}

	var ticks []time.Time
	for at := schedule.Next(time.Now()); !at.IsZero() && len(ticks) < console.TriedTicks; at = schedule.Next(at) {
		ticks = append(ticks, at)
	}
	return ticks, nil
}

// DropSchedule implements [console.Automations].
func (svc *Service) DropSchedule(ctx context.Context, space, name string) error {
	s, err := svc.findSchedule(ctx, space, name)
	if err != nil {
		return err
	}
	return svc.execute(ctx, commandStream(space, s.Streams), reflex.DropSchedule{Schedule: name})
}

func (svc *Service) findSchedule(ctx context.Context, space, name string) (console.Schedule, error) {
	list, err := svc.Store.Schedules(ctx, space)
	if err != nil {
		return console.Schedule{}, err
	}
	for _, s := range list {
		if s.Space == space && s.Name == name {
			return toSchedule(s, time.Now())
		}
	}
	return console.Schedule{}, mapRejection(&store.UnknownScheduleError{Space: space, Name: name})
}

package adminservice

import (
	"context"
	"errors"
	"time"

	"hearth/relay/admin"
	"hearth/relay/admin/render"
	"hearth/relay/automation"
	"hearth/relay/automation/describe"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// Schedules implements [admin.Automations].
func (svc *Service) Schedules(ctx context.Context) ([]admin.Schedule, error) {
	list, err := svc.Store.Schedules(ctx, "")
	if err != nil {
		return nil, err
	}
	out := make([]admin.Schedule, len(list))
	for i, s := range list {
		if out[i], err = toSchedule(s, time.Now()); err != nil {
			return nil, err
		}
	}
	return out, nil
}

func toSchedule(s store.Schedule, now time.Time) (admin.Schedule, error) {
	status, err := automation.ShowSchedule(s, now)
	if err != nil {
		return admin.Schedule{}, err
	}
	spec, err := rules.ParseSchedule(s.Spec)
	if err != nil {
		return admin.Schedule{}, err
	}
	out := admin.Schedule{
		Space: s.Space, Name: s.Name, Text: indentJSON(s.Spec), Summary: render.Line(describe.Schedule(spec), maxSummaryLen), Streams: spec.Streams,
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

// PutSchedule implements [admin.Automations].
func (svc *Service) PutSchedule(ctx context.Context, in admin.StreamRef, text string) (admin.Schedule, error) {
	d, schedule, err := parseSchedule(text)
	if err != nil {
		return admin.Schedule{}, err
	}
	if in, err = d.targetStream(in, schedule.Streams); err != nil {
		return admin.Schedule{}, err
	}
	if err := svc.execute(ctx, in, automation.PutSchedule{Schedule: d.spec}); err != nil {
		return admin.Schedule{}, d.toTextError(err)
	}
	return svc.findSchedule(ctx, in.Space, schedule.Name)
}

// parseSchedule parses a schedule entered by the user. The error is a *admin.TextError.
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

// TrySchedule implements [admin.Automations].
func (svc *Service) TrySchedule(ctx context.Context, space, text string) ([]time.Time, error) {
	d, schedule, err := parseSchedule(text)
	if err != nil {
		return nil, err
	}
	stored, err := svc.findSchedule(ctx, space, schedule.Name)
	if err != nil && !errors.Is(err, admin.ErrNotFound) {
		return nil, err
	}
	if _, err := schedule.Complete(d.spec, []byte(stored.Text)); err != nil {
		return nil, d.toTextError(err)
	}

	var ticks []time.Time
	for at := schedule.Next(time.Now()); !at.IsZero() && len(ticks) < admin.TriedTicks; at = schedule.Next(at) {
		ticks = append(ticks, at)
	}
	return ticks, nil
}

// DropSchedule implements [admin.Automations].
func (svc *Service) DropSchedule(ctx context.Context, space, name string) error {
	s, err := svc.findSchedule(ctx, space, name)
	if err != nil {
		return err
	}
	return svc.execute(ctx, commandStream(space, s.Streams), automation.DropSchedule{Schedule: name})
}

func (svc *Service) findSchedule(ctx context.Context, space, name string) (admin.Schedule, error) {
	list, err := svc.Store.Schedules(ctx, space)
	if err != nil {
		return admin.Schedule{}, err
	}
	for _, s := range list {
		if s.Space == space && s.Name == name {
			return toSchedule(s, time.Now())
		}
	}
	return admin.Schedule{}, mapRejection(&store.UnknownScheduleError{Name: name})
}

package sqlite

import (
	"bytes"
	"context"
	"time"

	"hearth/relay/store"
)

// Schedules implements [store.Store].
func (r *Reader) Schedules(ctx context.Context, space string) (list []store.Schedule, err error) {
	err = r.readAutomations(ctx, "listing schedules", func(conn *connection) error {
		last := int64(0)
		return bind(conn.Prep(`SELECT c.key, p.name, c.name, c.spec, c.changed_at, coalesce(t.stream, ''), coalesce(t.last, 0)
			FROM space p JOIN schedule c ON c.space = p.key LEFT JOIN tick t ON t.schedule = c.key
			WHERE ? IN (p.name, '') ORDER BY p.name, c.name`)).text(space).each(func(c *columns) bool {
			key := c.int()
			s := store.Schedule{Space: c.text(), Name: c.text(), Spec: c.blob(), ChangedAt: c.time()}
			if key != last {
				s.Ticks = make(map[string]time.Time)
				list = append(list, s)
				last = key
			}
			if stream := c.text(); stream != "" {
				list[len(list)-1].Ticks[stream] = c.time()
			}
			return true
		})
	})
	return list, err
}

// checkSchedule checks that the schedule exists or can be created, and that its last tick
// is the expected one.
func (r *automationOp) checkSchedule(t *transaction) error {
	c := r.Schedule
	if c == nil {
		return nil
	}
	key, _, err := t.schedule(r.Space, c.Name)
	if err != nil {
		return err
	}
	if key == 0 && len(c.Spec) == 0 {
		return &store.UnknownScheduleError{Name: c.Name}
	}
	if key == 0 && !r.batched {
		if err := t.checkScheduleLimit(r.Space, 1); err != nil {
			return err
		}
	}
	if c.Tick.IsZero() {
		return nil
	}
	last := int64(0)
	_, err = bind(t.prep("SELECT last FROM tick WHERE schedule = ? AND stream = ?")).int(key).text(r.Name).
		one(func(c *columns) { last = c.int() })
	if err == nil && last != microseconds(c.Was) {
		return r.stale("schedule", c.Name)
	}
	return err
}

// checkScheduleLimit checks that the space can take n more schedules.
func (t *transaction) checkScheduleLimit(space string, n int) error {
	_, err := bind(t.prep("SELECT count(*) FROM space p JOIN schedule s ON s.space = p.key WHERE p.name = ?")).text(space).
		one(func(c *columns) { n += int(c.int()) })
	if err == nil && n > store.MaxSchedules {
		return &store.TooManySchedulesError{}
	}
	return err
}

// schedule returns the key and definition of a schedule. The key is 0 if it does not
// exist.
func (t *transaction) schedule(space, name string) (key int64, spec []byte, err error) {
	_, err = bind(t.prep("SELECT s.key, s.spec FROM space p JOIN schedule s ON s.space = p.key WHERE p.name = ? AND s.name = ?")).
		text(space).text(name).one(func(c *columns) { key, spec = c.int(), c.blob() })
	return key, spec, err
}

func (r *automationOp) writeSchedule(t *transaction) error {
	c := r.Schedule
	if c == nil {
		return nil
	}
	key, spec, err := t.schedule(r.Space, c.Name)
	if err != nil {
		return err
	}
	switch {
	case c.Drop:
		return bind(t.prep("DELETE FROM schedule WHERE key = ?")).int(key).exec()
	case len(c.Spec) == 0 || bytes.Equal(spec, c.Spec):
	case key == 0:
		space, err := t.spaceKey(r.Space)
		if err != nil {
			return err
		}
		key, err = insertSchedule(t.w.queries, space, store.Schedule{Name: c.Name, Spec: c.Spec, ChangedAt: t.now})
		if err != nil {
			return err
		}
	default:
		if err := bind(t.prep("DELETE FROM tick WHERE schedule = ?")).int(key).exec(); err != nil {
			return err
		}
		if err := bind(t.prep("UPDATE schedule SET spec = ?, changed_at = ? WHERE key = ?")).blob(c.Spec).time(t.now).int(key).exec(); err != nil {
			return err
		}
	}
	if c.Tick.IsZero() {
		return nil
	}
	if c.Tick.Before(c.Was) { // a tick never moves back, so the schedule restarts in this stream
		if err := bind(t.prep("DELETE FROM tick WHERE schedule = ? AND stream = ?")).int(key).text(r.Name).exec(); err != nil {
			return err
		}
	}
	return putTick(t.w.queries, key, r.Name, c.Tick)
}

func insertSchedule(conn *connection, space int64, s store.Schedule) (key int64, err error) {
	err = bind(conn.Prep("INSERT INTO schedule (space, name, spec, changed_at) VALUES (?, ?, ?, ?)")).
		int(space).text(s.Name).blob(s.Spec).time(s.ChangedAt).exec()
	return conn.LastInsertRowID(), err
}

func putTick(conn *connection, schedule int64, stream string, at time.Time) error {
	err := bind(conn.Prep("UPDATE tick SET last = ? WHERE schedule = ? AND stream = ?")).time(at).int(schedule).text(stream).exec()
	if err != nil || conn.Changes() > 0 {
		return err
	}
	return bind(conn.Prep("INSERT INTO tick (last, schedule, stream) VALUES (?, ?, ?)")).time(at).int(schedule).text(stream).exec()
}

package adminhttp_test

import (
	"context"
	"hash/crc32"
	"io"
	"reflect"
	"time"

	"hearth/relay/admin"
)

// A sampler generates deterministic values. Strings and numbers depend on the
// field name, so that swapped fields show.
type sampler struct {
	depth int // slices nested up to this depth get two elements; deeper ones stay nil
}

var full = sampler{depth: 3}

func (s sampler) fill(v reflect.Value, name string) {
	n := crc32.ChecksumIEEE([]byte(name))%1000 + 1
	isTime := v.Type() == reflect.TypeFor[time.Time]()
	switch {
	case v.Kind() == reflect.Struct && !isTime:
		for field, value := range v.Fields() {
			s.fill(value, field.Name)
		}
	case v.Kind() == reflect.Slice:
		s.depth--
		if s.depth >= 0 {
			v.Set(reflect.MakeSlice(v.Type(), 2, 2))
			s.fill(v.Index(0), name)
			s.fill(v.Index(1), name)
		}
	case isTime:
		v.Set(reflect.ValueOf(time.Date(2026, 1, 2, 3, 4, int(n), 6, time.UTC)))
	case v.Kind() == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		s.fill(v.Elem(), name)
	case v.Kind() == reflect.Array:
		s.fill(v.Index(0), name)
	case v.Kind() == reflect.String:
		v.SetString(name + "“\n\x01<")
	case v.Kind() == reflect.Bool:
		v.SetBool(true)
	case v.CanInt():
		v.SetInt(int64(n))
	default:
		v.SetUint(1<<32 - uint64(n))
	}
}

func sample[T any](s sampler) (value T) {
	s.fill(reflect.ValueOf(&value).Elem(), "")
	return value
}

// filled returns a T in which no field is zero.
func filled[T any]() T { return sample[T](full) }

// fakeOwner responds with sample values.
type fakeOwner struct {
	admin.Owner
	sampler
	err  error // returned by every method
	args []any // of the last call
}

type progress = func(done, total uint64)

func (f *fakeOwner) record(args ...any) error {
	f.args = args
	return f.err
}

func (f *fakeOwner) Overview(context.Context) (admin.Overview, error) {
	return sample[admin.Overview](f.sampler), f.record()
}

func (f *fakeOwner) Streams(_ context.Context, after admin.StreamRef, limit int) ([]admin.Stream, error) {
	return sample[[]admin.Stream](f.sampler), f.record(after, limit)
}

func (f *fakeOwner) Stream(_ context.Context, ref admin.StreamRef) (admin.Stream, error) {
	return sample[admin.Stream](f.sampler), f.record(ref)
}

func (f *fakeOwner) Entries(_ context.Context, ref admin.StreamRef, before uint64, limit int) ([]admin.Entry, error) {
	return sample[[]admin.Entry](f.sampler), f.record(ref, before, limit)
}

func (f *fakeOwner) Epochs(_ context.Context, ref admin.StreamRef, limit int) ([]admin.EpochStart, error) {
	return sample[[]admin.EpochStart](f.sampler), f.record(ref, limit)
}

func (f *fakeOwner) Check(_ context.Context, ref admin.StreamRef, cursor string) (admin.Verdict, error) {
	return sample[admin.Verdict](f.sampler), f.record(ref, cursor)
}

func (f *fakeOwner) Events(_ context.Context, ref admin.StreamRef, q admin.EventQuery) (admin.EventList, error) {
	return sample[admin.EventList](f.sampler), f.record(ref, q)
}

func (f *fakeOwner) Chain(_ context.Context, ref admin.StreamRef, position uint64, scan int) (admin.Chain, error) {
	return sample[admin.Chain](f.sampler), f.record(ref, position, scan)
}

func (f *fakeOwner) Verify(_ context.Context, ref admin.StreamRef, _ progress) (admin.Verification, error) {
	return sample[admin.Verification](f.sampler), f.record(ref)
}

func (f *fakeOwner) Backups(context.Context) (admin.Backups, error) {
	return sample[admin.Backups](f.sampler), f.record()
}

func (f *fakeOwner) BackUp(_ context.Context, folder string, _ progress) (admin.Backup, error) {
	return sample[admin.Backup](f.sampler), f.record(folder)
}

func (f *fakeOwner) Activity(context.Context) (admin.Activity, error) {
	return sample[admin.Activity](f.sampler), f.record()
}

func (f *fakeOwner) Refusals(context.Context) ([]admin.Refusal, error) {
	return sample[[]admin.Refusal](f.sampler), f.record()
}

func (f *fakeOwner) Import(_ context.Context, _ io.Reader) ([]admin.Imported, error) {
	return sample[[]admin.Imported](f.sampler), f.record()
}

func (f *fakeOwner) Rules(context.Context) ([]admin.Rule, error) {
	return sample[[]admin.Rule](f.sampler), f.record()
}

func (f *fakeOwner) Rule(_ context.Context, ref admin.RuleRef) (admin.Rule, error) {
	return sample[admin.Rule](f.sampler), f.record(ref)
}

func (f *fakeOwner) PutRule(_ context.Context, in admin.StreamRef, text string) (admin.Rule, error) {
	return sample[admin.Rule](f.sampler), f.record(in, text)
}

func (f *fakeOwner) TryRule(_ context.Context, in admin.StreamRef, text string, forForm bool) (admin.Trial, error) {
	return sample[admin.Trial](f.sampler), f.record(in, text, forForm)
}

func (f *fakeOwner) SwitchRule(_ context.Context, ref admin.RuleRef, on bool) error {
	return f.record(ref, on)
}

func (f *fakeOwner) ArchiveRule(_ context.Context, ref admin.RuleRef) error {
	return f.record(ref)
}

func (f *fakeOwner) RuleRuns(_ context.Context, q admin.RunQuery) (admin.RunList, error) {
	return sample[admin.RunList](f.sampler), f.record(q)
}

func (f *fakeOwner) RuleRun(_ context.Context, ref admin.RunRef) (admin.Run, error) {
	return sample[admin.Run](f.sampler), f.record(ref)
}

func (f *fakeOwner) OperateRun(_ context.Context, ref admin.RunRef, op admin.RunOperation) error {
	return f.record(ref, op)
}

func (f *fakeOwner) DeadLetters(_ context.Context, before uint64, limit int) ([]admin.DeadLetter, error) {
	return sample[[]admin.DeadLetter](f.sampler), f.record(before, limit)
}

func (f *fakeOwner) Acknowledge(_ context.Context, in admin.StreamRef, number uint64) error {
	return f.record(in, number)
}

func (f *fakeOwner) Schedules(context.Context) ([]admin.Schedule, error) {
	return sample[[]admin.Schedule](f.sampler), f.record()
}

func (f *fakeOwner) PutSchedule(_ context.Context, in admin.StreamRef, text string) (admin.Schedule, error) {
	return sample[admin.Schedule](f.sampler), f.record(in, text)
}

func (f *fakeOwner) TrySchedule(_ context.Context, _, text string) ([]time.Time, error) {
	return sample[[]time.Time](f.sampler), f.record(text)
}

func (f *fakeOwner) DropSchedule(_ context.Context, space string, name string) error {
	return f.record(space, name)
}

func (f *fakeOwner) Notifications(_ context.Context, after uint64) ([]admin.Notification, error) {
	return sample[[]admin.Notification](f.sampler), f.record(after)
}

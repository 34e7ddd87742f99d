package admin

import (
	"context"
	"errors"
	"io"
	"time"
)

// ErrUnsupported is returned for an operation that the console given to [Adapt] lacks.
var ErrUnsupported = errors.New("this relay does not support the operation")

// unsupported fails every operation. Call covers the declared operations, so the list below
// never grows.
type unsupported struct{}

func (unsupported) Call(context.Context, string, any, any) error { return ErrUnsupported }

func (unsupported) Neighbourhood(context.Context) (Neighbourhood, error) {
	return Neighbourhood{}, ErrUnsupported
}

func (unsupported) SelfTest(context.Context) ([]Check, error) {
	return nil, ErrUnsupported
}

func (unsupported) Ask(context.Context, string) (Check, error) {
	return Check{}, ErrUnsupported
}

func (unsupported) Settings(context.Context) (Values, error) {
	return Values{}, ErrUnsupported
}

func (unsupported) Change(context.Context, Change) (string, error) {
	return "", ErrUnsupported
}

func (unsupported) Log(context.Context) ([]LogLine, error) {
	return nil, ErrUnsupported
}

func (unsupported) Export(context.Context, io.Writer, []StreamRef) error {
	return ErrUnsupported
}

func (unsupported) Import(context.Context, io.Reader) ([]Imported, error) {
	return nil, ErrUnsupported
}

func (unsupported) Rules(context.Context) ([]Rule, error) {
	return nil, ErrUnsupported
}

func (unsupported) Rule(context.Context, RuleRef) (Rule, error) {
	return Rule{}, ErrUnsupported
}

func (unsupported) PutRule(context.Context, StreamRef, string) (Rule, error) {
	return Rule{}, ErrUnsupported
}

func (unsupported) TryRule(context.Context, StreamRef, string) (Trial, error) {
	return Trial{}, ErrUnsupported
}

func (unsupported) SwitchRule(context.Context, RuleRef, bool) error {
	return ErrUnsupported
}

func (unsupported) ArchiveRule(context.Context, RuleRef) error {
	return ErrUnsupported
}

func (unsupported) RuleRuns(context.Context, RunQuery) (RunList, error) {
	return RunList{}, ErrUnsupported
}

func (unsupported) RuleRun(context.Context, RunRef) (Run, error) {
	return Run{}, ErrUnsupported
}

func (unsupported) OperateRun(context.Context, RunRef, RunOperation) error {
	return ErrUnsupported
}

func (unsupported) DeadLetters(context.Context, uint64, int) ([]DeadLetter, error) {
	return nil, ErrUnsupported
}

func (unsupported) Acknowledge(context.Context, StreamRef, uint64) error {
	return ErrUnsupported
}

func (unsupported) Schedules(context.Context) ([]Schedule, error) {
	return nil, ErrUnsupported
}

func (unsupported) PutSchedule(context.Context, StreamRef, string) (Schedule, error) {
	return Schedule{}, ErrUnsupported
}

func (unsupported) TrySchedule(context.Context, string, string) ([]time.Time, error) {
	return nil, ErrUnsupported
}

func (unsupported) DropSchedule(context.Context, string, string) error {
	return ErrUnsupported
}

func (unsupported) Notices(context.Context, uint64) ([]Notice, error) {
	return nil, ErrUnsupported
}

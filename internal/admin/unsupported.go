package admin

import (
	"context"
	"errors"
	"io"
	"time"

	"hearth/relay/console"
)

// ErrUnsupported is returned for an operation that the console given to [Adapt] lacks.
var ErrUnsupported = errors.New("this relay does not support the operation")

// unsupported fails every operation. Call covers the declared operations, so the list below
// never grows.
type unsupported struct{}

func (unsupported) Call(context.Context, string, any, any) error { return ErrUnsupported }

func (unsupported) Neighbourhood(context.Context) (console.Neighbourhood, error) {
	return console.Neighbourhood{}, ErrUnsupported
}

func (unsupported) SelfTest(context.Context) ([]console.Check, error) {
	return nil, ErrUnsupported
}

func (unsupported) Ask(context.Context, string) (console.Check, error) {
	return console.Check{}, ErrUnsupported
}

func (unsupported) Settings(context.Context) (console.Values, error) {
	return console.Values{}, ErrUnsupported
}

func (unsupported) Change(context.Context, console.Change) (string, error) {
	return "", ErrUnsupported
}

func (unsupported) Log(context.Context) ([]console.LogLine, error) {
	return nil, ErrUnsupported
}

func (unsupported) Export(context.Context, io.Writer, []console.StreamRef) error {
	return ErrUnsupported
}

func (unsupported) Import(context.Context, io.Reader) ([]console.Imported, error) {
	return nil, ErrUnsupported
}

func (unsupported) Rules(context.Context) ([]console.Rule, error) {
	return nil, ErrUnsupported
}

func (unsupported) Rule(context.Context, console.RuleRef) (console.Rule, error) {
	return console.Rule{}, ErrUnsupported
}

func (unsupported) PutRule(context.Context, console.StreamRef, string) (console.Rule, error) {
	return console.Rule{}, ErrUnsupported
}

func (unsupported) TryRule(context.Context, console.StreamRef, string) (console.Trial, error) {
	return console.Trial{}, ErrUnsupported
}

func (unsupported) SwitchRule(context.Context, console.RuleRef, bool) error {
	return ErrUnsupported
}

func (unsupported) ArchiveRule(context.Context, console.RuleRef) error {
	return ErrUnsupported
}

func (unsupported) RuleRuns(context.Context, console.RunQuery) (console.RunList, error) {
	return console.RunList{}, ErrUnsupported
}

func (unsupported) RuleRun(context.Context, console.RunRef) (console.Run, error) {
	return console.Run{}, ErrUnsupported
}

func (unsupported) OperateRun(context.Context, console.RunRef, console.RunOperation) error {
	return ErrUnsupported
}

func (unsupported) DeadLetters(context.Context, uint64, int) ([]console.DeadLetter, error) {
	return nil, ErrUnsupported
}

func (unsupported) Acknowledge(context.Context, console.StreamRef, uint64) error {
	return ErrUnsupported
}

func (unsupported) Schedules(context.Context) ([]console.Schedule, error) {
	return nil, ErrUnsupported
}

func (unsupported) PutSchedule(context.Context, console.StreamRef, string) (console.Schedule, error) {
	return console.Schedule{}, ErrUnsupported
}

func (unsupported) TrySchedule(context.Context, string, string) ([]time.Time, error) {
	return nil, ErrUnsupported
}

func (unsupported) DropSchedule(context.Context, string, string) error {
	return ErrUnsupported
}

func (unsupported) Notices(context.Context, uint64) ([]console.Notice, error) {
	return nil, ErrUnsupported
}

package relay

import (
	"context"
	"runtime"
	"time"

	"hearth/relay/console"
	"hearth/relay/store"
)

type view struct {
	look
	relay *Relay
}

var (
	_ console.Relay       = view{}
	_ console.Archives    = view{}
	_ console.Automations = view{}
)

func (r *Relay) Console() console.Relay { return r.view() }

func (r *Relay) view() view {
	return view{look: look{dir: r.dir, store: r.store, workers: runtime.GOMAXPROCS(0)/2 - 1, backups: r.backups}, relay: r}
}

// Overview implements [console.Relay].
func (v view) Overview(ctx context.Context) (console.Overview, error) {
	o, err := v.overview(ctx)
	if err != nil {
		return console.Overview{}, err
	}
	o.Name = v.relay.options.Name
	o.ID = v.relay.ID()
	o.Version = v.relay.options.Version
	o.Started = v.relay.started
	o.Open = v.relay.open.Load()
	o.Waiting = int(v.relay.observer.waiting.Load())
	o.Refused = v.relay.observer.refusals.count()
	if checked := v.relay.checked.Load(); checked != nil {
		o.Checked = *checked
	}
	state := v.backups.State()
	o.BackupFailed = backupProblem(state)
	if len(state.Kept) > 0 {
		o.BackedUp = state.Kept[0].Made
	}
	o.Problem = diskProblem(o)
	return o, nil
}

const scarce = 256 << 20

// diskProblem returns a warning if disk space is low, or "".
func diskProblem(o console.Overview) string {
	if o.DiskFree > 0 && o.DiskFree < scarce {
		return "The disk is nearly full, and writes will soon fail. Free some space; stored data is safe."
	}
	return ""
}

// Verify implements [console.Relay].
func (v view) Verify(ctx context.Context, only console.StreamRef, progress func(done, total uint64)) (console.Verification, error) {
	checked, err := v.look.Verify(ctx, only, progress)
	if err == nil {
		v.relay.recordVerification(only, checked)
	}
	return checked, err
}

// Streams implements [console.Relay].
func (v view) Streams(ctx context.Context, after console.StreamRef, limit int) ([]console.Stream, error) {
	list, err := v.look.Streams(ctx, after, limit)
	now := time.Now()
	for i := range list {
		list[i].Hour = v.relay.observer.activity.streamHour(now, store.Ref(list[i].StreamRef))
	}
	return list, err
}

// Stream implements [console.Relay].
func (v view) Stream(ctx context.Context, ref console.StreamRef) (console.Stream, error) {
	s, err := v.look.Stream(ctx, ref)
	s.Hour = v.relay.observer.activity.streamHour(time.Now(), store.Ref(ref))
	return s, err
}

// Activity implements [console.Relay].
func (v view) Activity(context.Context) (console.Activity, error) {
	return v.relay.observer.activity.snapshot(time.Now()), nil
}

// Refusals implements [console.Relay].
func (v view) Refusals(context.Context) ([]console.Refusal, error) {
	return v.relay.observer.refusals.recent(), nil
}

// Changes implements [console.Relay].
func (v view) Changes() (changed <-chan struct{}, stop func()) {
	s := v.relay.hub.SubscribeAll()
	return s.Woken(), s.Stop
}

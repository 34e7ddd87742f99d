package relay

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"hearth/internal/base/clock"
	"hearth/relay/admin/problem"
	"hearth/relay/adminservice"
	"hearth/relay/automation"
	"hearth/relay/automation/actions"
	"hearth/relay/automation/engine"
	"hearth/relay/automation/outbox"
	"hearth/relay/automation/runs"
	"hearth/relay/datafolder"
	"hearth/relay/guard"
	"hearth/relay/store"
	"hearth/relay/systemevents"
)

// AutomationOptions configures rule actions and run retention.
type AutomationOptions struct {
	Actions actions.Settings
	Runs    RunRetention

	// LookupLocal, if set, resolves a webhook's .local host by mDNS when the system's
	// resolver cannot.
	LookupLocal func(ctx context.Context, host string) ([]netip.Addr, error)
}

// RunRetention limits finished runs by age (For) and count (Most). Zero means no limit.
// The events about a run stay in its stream regardless.
type RunRetention struct {
	For  time.Duration
	Most uint64
}

// automations holds the components that evaluate and run rules.
type automations struct {
	service       *automation.Service // handles commands and publishing
	engine        *engine.Engine      // evaluates rules and schedules
	runs          *runs.Pool          // executes runs
	outbox        *outbox.Outbox      // orders the alerts that wait for a channel
	hold          *datafolder.Hold    // keeps a test restore or a copy from calling devices
	notifications *systemevents.Notifications
	inbox         *systemevents.Inbox
	problems      *systemevents.ProblemReporter
	actions       *actions.Set
	settings      atomic.Pointer[actions.Settings]
	hasRules      atomic.Bool // set once the engine has seen a rule
	retention     atomic.Pointer[RunRetention]
}

// initAutomation wires the automation components. Subscriptions reserve memory for their
// pages from pages.
func (r *Relay) initAutomation(pages guard.Room) {
	a := &r.automation
	r.SetRunRetention(r.options.Automations.Runs)
	a.notifications = systemevents.NewNotifications(r.eventStore(), r.hub.Nudge)
	a.service = automation.New(automation.Options{
		Store: r.eventStore(), Hub: r.hub, Pages: pages, Caused: r.systemEvents.ReportCause, Moves: r.systemEvents,
		Fetched: r.fetches.Note, Presented: r.fetches.NoteCursor,
	})
	a.inbox = systemevents.NewInbox(r.store, filepath.Join(r.dir, datafolder.AlertsFile), r.hub.Nudge)
	a.hold = datafolder.LoadHold(r.dir, r.options.Logger)
	a.settings.Store(&r.options.Automations.Actions)
	a.actions = actions.New(actions.Options{
		Log: r.store, Publish: a.service, Notify: a.notify, Warn: r.warnRule, Settings: a.actionSettings,
		LookupLocal: r.options.Automations.LookupLocal, Logger: r.options.Logger, Version: r.options.Version,
	})
	a.problems = systemevents.NewProblemReporter(systemevents.ProblemOptions{
		Problems: r.problems, Settings: a.actionSettings, Push: a.actions.Push, Logger: r.options.Logger, Changed: r.hub.Nudge,
		Messages: func(ctx context.Context, l problem.List) []systemevents.Message { return r.service.Messages(ctx, l) },
		Awake:    func() time.Duration { return r.service.Awake() },
		Dir:      r.dir,
	})
	for _, c := range a.actionSettings().Resources().Channels {
		if c.Warning != "" {
			r.options.Logger.Warn("channel cannot deliver", "channel", c.Name, "reason", c.Warning)
		}
	}
	withoutSecrets := actions.New(actions.Options{Log: r.store, Settings: func() actions.Settings { return actions.Settings{} }})
	engineOptions := engine.Options{
		Store: r.store, Hub: r.hub, Now: clock.Now, Logger: r.options.Logger, Actions: a.actions,
		PreviewAlert: withoutSecrets.PreviewAlert,
		Restored:     a.hold.Restored(),
		Fired:        func() { a.runs.Wake() },
		Changed: func(string) {
			a.hasRules.Store(true)
			a.runs.RulesChanged()
			r.systemEvents.RulesChanged()
		},
	}
	a.engine = engine.New(engineOptions)
	r.systemEvents.HasRule = func(space string) bool {
		return a.engine.CanMatch(store.Ref{Space: space, Name: automation.RelayStream}, automation.StreamMovedType)
	}
	a.outbox = outbox.New(r.options.Logger, r.hub.Nudge)
	a.runs = runs.New(runs.Options{
		Store: r.eventStore(), Rules: a.engine, Actions: a.actions, Now: clock.Now, Logger: r.options.Logger, Retention: r.retention,
		Outbox: a.outbox, Hold: a.hold,
	})
	a.service.Automate(automation.Automations{Rules: a.engine, Runs: a.runs, WorkQueue: a.runs, Inspector: engine.NewInspector(engineOptions)})
}

// notify records a notification, which the inbox then lists as an alert.
func (a *automations) notify(ctx context.Context, notification actions.Notification) error {
	if err := a.inbox.Start(ctx); err != nil {
		return err
	}
	return a.notifications.Notify(ctx, notification)
}

// warnRule shows a mistake that a run worked around in the log and on its rule.
func (r *Relay) warnRule(ctx context.Context, run *store.RuleRun, warning string) {
	if run.Output != nil { // an earlier attempt has reported it
		return
	}
	r.options.Logger.Warn("alert is incomplete", "rule", run.Rule, "run", run.ID, "reason", warning)
	_ = r.automation.engine.Warn(ctx, run.Ref, run.Rule, run.FiredSeq, warning) // the engine reports unreadable rules
}

func (a *automations) actionSettings() actions.Settings { return *a.settings.Load() }

// SetActionSettings replaces the settings for all later attempts. They must be valid, and
// must not be modified afterwards.
func (r *Relay) SetActionSettings(s actions.Settings) {
	r.automation.settings.Store(&s)
	r.automation.retryChannels()
}

// retryChannels sends the alerts and problems that wait for a channel.
func (a *automations) retryChannels() {
	a.problems.Retry()
	a.outbox.ProbeAll()
	a.runs.Wake()
}

// problems returns the current problems. The program's [admin.Owner] can add some.
func (r *Relay) problems() problem.List {
	return adminservice.Problems(r.ctx, *r.owner.Load())
}

// recentProblems is like problems for callers that ask often and cannot wait.
func (r *Relay) recentProblems() problem.List { return r.health.Get(r.problems) }

// failure returns the error of background work on the database, or nil. It omits the faults of a
// database with a corrupt stream, whose own problem leads to the same repair.
func (r *Relay) failure() error {
	if err := r.verifyError.Load(); err != nil {
		reported := errors.Is(*err, errCorruptDatabase) && len(r.store.Damaged()) > 0
		if !reported {
			return *err
		}
	}
	return r.automation.healthError()
}

// SetRunRetention changes the retention of finished runs. Expired runs are deleted within
// an hour.
func (r *Relay) SetRunRetention(policy RunRetention) { r.automation.retention.Store(&policy) }

// retention returns the retention limits as of now.
func (r *Relay) retention() store.Retention {
	policy := r.automation.retention.Load()
	limits := store.Retention{Most: policy.Most}
	if policy.For > 0 {
		limits.Since = clock.Now().Add(-policy.For)
	}
	return limits
}

// healthError returns the error that blocks automations, or nil. It ignores corrupt
// streams, which do not affect other streams.
func (a *automations) healthError() error {
	if err := a.runs.Trouble(); err != nil && a.hasRules.Load() { // no rules, no runs
		return fmt.Errorf("automation runs are stalled: %w", err)
	}
	failures := a.engine.Troubles()
	maps.DeleteFunc(failures, func(_ store.Ref, err error) bool {
		_, corrupt := errors.AsType[*store.CorruptError](err)
		return corrupt
	})
	if len(failures) == 0 {
		return nil
	}
	first := slices.MinFunc(slices.Collect(maps.Keys(failures)), func(a, b store.Ref) int {
		return cmp.Or(cmp.Compare(a.Space, b.Space), cmp.Compare(a.Name, b.Name))
	})
	if first == (store.Ref{}) {
		return fmt.Errorf("cannot read rules or schedules: %w", failures[first])
	}
	return fmt.Errorf("rules or schedules are stalled in stream %q (%d affected in total): %w", first.Name, len(failures), failures[first])
}

package maintenance

import (
	"maps"
	"slices"
	"time"

	"hearth/internal/base/clock"
	"hearth/relay/access"
	"hearth/relay/automation"
	"hearth/relay/automation/rules"
	"hearth/relay/datafolder"
	"hearth/relay/store"
)

// RestoredRules finds the rules whose devices the owner must check after a restore.
type RestoredRules struct {
	latest          map[string]store.Rule // of the backup, by name
	backupSchedules []store.Schedule
	replacedRules   []store.Rule
	restored        time.Time // zero in a preview
	hold            bool      // the restore starts a [datafolder.Hold]
}

// add records a rule or a schedule of the backup. The versions of a rule arrive in ascending order.
func (r *RestoredRules) add(record store.AutomationRecord) {
	if r.latest == nil {
		r.latest = make(map[string]store.Rule)
	}
	if record.Rule != nil {
		r.latest[ruleName(*record.Rule)] = *record.Rule
	}
	if record.Schedule != nil {
		r.backupSchedules = append(r.backupSchedules, *record.Schedule)
	}
}

// ruleName returns the name of a rule, after its space unless that is the default.
func ruleName(rule store.Rule) string {
	if rule.Space == access.DefaultSpace {
		return rule.Name
	}
	return rule.Space + " / " + rule.Name
}

// States returns the sorted names of the state rules in the backup and in the data that it replaces.
func (r *RestoredRules) States() (names []string) {
	for _, stored := range slices.AppendSeq(slices.Clip(r.replacedRules), maps.Values(r.latest)) {
		rule, _ := rules.Parse(stored.Spec) // an invalid rule does not run
		if _, isState := rule.When.Pattern.(rules.StatePattern); isState && !stored.Archived {
			names = append(names, ruleName(stored))
		}
	}

	slices.Sort(names)
	return slices.Compact(names)
}

// needsHold reports whether the restore may be a test, because the data folder is not the backup's.
func (r *RestoreJob) needsHold() bool {
	if datafolder.MayBeTestRestore(r.dir) {
		return true
	}
	if r.Contents.Relay == "" { // a backup of the data that an earlier restore has set aside
		return !HasAside(r.dir)
	}

	id, _ := access.RelayID(r.dir) // the accepted ID stands in for a lost key
	return r.Contents.Relay != id && r.Contents.Relay != access.AcceptedID(r.dir)
}

// OnHold reports whether the restore starts a [datafolder.Hold] that affects a rule of the backup.
func (r *RestoredRules) OnHold() bool {
	return r.hold && slices.ContainsFunc(slices.Collect(maps.Values(r.latest)), CallsDevice)
}

// unblock keeps a run that the hold affects from blocking its scope. The runs behind it would never
// become due, so the relay would not hold them, and all of them would start later. run may be nil.
func (r *RestoredRules) unblock(run *store.RuleRun, space string) {
	if !r.hold || run == nil || !run.Blocks || !run.Status.Unfinished() {
		return
	}
	name := ruleName(store.Rule{Space: space, Name: run.Rule})
	run.Blocks = !CallsDevice(r.latest[name])
}

// CallsDevice reports whether a stored rule is installed, and has a webhook or a program.
func CallsDevice(stored store.Rule) bool {
	rule, _ := rules.Parse(stored.Spec) // an invalid rule does not run
	return !stored.Archived && rule.CallsDevice()
}

// Held returns the sorted names of the rules that match a tick between the backup and the restore.
// The engine holds their runs for those ticks.
func (r *RestoredRules) Held() (names []string) {
	ticks := r.dueTicks()
	if len(ticks) == 0 {
		return nil
	}

	for name, stored := range r.latest {
		rule, err := rules.Parse(stored.Spec)
		if _, isAbsence := rule.When.Pattern.(rules.Absence); err != nil || stored.Archived || isAbsence {
			continue
		}

		for _, stream := range rule.Streams {
			inStream := ticks[store.Ref{Space: stored.Space, Name: stream}]
			if slices.ContainsFunc(inStream, func(tick *rules.Envelope) bool { return rule.Mismatch(tick) == "" }) {
				names = append(names, name)
				break
			}
		}
	}

	slices.Sort(names)
	return names
}

// dueTicks returns the latest tick that each schedule has missed in each stream.
func (r *RestoredRules) dueTicks() map[store.Ref][]*rules.Envelope {
	now := r.restored
	if now.IsZero() {
		now = clock.Now()
	}

	ticks := make(map[store.Ref][]*rules.Envelope)
	for _, stored := range r.backupSchedules {
		schedule, err := rules.ParseSchedule(stored.Spec)
		if err != nil {
			continue // it does not tick
		}

		schedule.CatchUp = rules.CatchUpSkip
		for stream, last := range stored.Ticks {
			ref := store.Ref{Space: stored.Space, Name: stream}
			for _, at := range schedule.Due(last, now) {
				ticks[ref] = append(ticks[ref], tickEnvelope(stored.Name, at, now))
			}
		}
	}
	return ticks
}

func tickEnvelope(schedule string, at, published time.Time) *rules.Envelope {
	const tickType = "tick"

	text, _ := automation.PlainJSON(rules.Object{"type": tickType, "schedule": schedule, "at": at.UTC().Format(time.RFC3339Nano)}) // strings always encode
	event, _ := rules.ReadEvent(text)
	return &rules.Envelope{TS: published.UnixMicro(), Type: tickType, Event: event}
}

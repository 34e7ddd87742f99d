// Package engine evaluates rules against published events and publishes schedule ticks.
// It connects the pure logic of package rules to the store.
//
// Each stream with rules has an evaluator, which sleeps until the notifier wakes it. It
// reads batches of up to 500 events and commits each result in one transaction
// ([store.AutomationUpdate]): cursors, rule state, new runs, dead letters, and the events that
// report them ([store.ReservedEvent]). Every rule therefore sees every event exactly once, even
// across crashes. If the transaction is stale, the batch is read and evaluated again.
// A batch without results is saved later, so a crash can repeat it, again without results.
//
// # Cursors
//
// Synced rules share one cursor. A rule that was installed later, replayed or disabled is
// unsynced and has its own. Its batches alternate with those of the synced rules until it
// catches up and joins them. A disabled rule keeps its cursor. A rule restarts at the
// head if its condition changes, if it is reinstalled after archiving, or if the stream
// is removed from it and added again. A state rule carries its states across a change or
// a replay, and rule_reset records them.
//
// A stored rule always lists its streams; the default is the stream it was installed
// through. It starts at the beginning of streams created after it, and otherwise follows
// its start setting.
//
// # Event order
//
// Generated events are ordered by the event that caused them, then rules with deadlines first,
// then by rule name. Synced rules thus produce the same log for any batch size.
//
// # Time
//
// Rules see only the timestamps in the log. When a deadline passes without an event, the
// evaluator appends rule_due, which names the earliest rule and deadline. No rule matches
// it, but it advances all rule clocks, so due absences fire at its position. Firings thus
// depend only on the log, and a replay reproduces them.
//
// The system clock decides only when rule_due is appended. Deadlines are checked at least
// every 30 seconds, because the host can suspend or its clock can be set. If the clock is
// set back, stream time leads it and keeps advancing; see package clock. The evaluator then
// appends one rule_due, so that the store knows the lead.
//
// After a start or a sleep, [Engine.Resume] appends a rule_due before any other event is written.
// That event postpones near deadlines, so grace periods are in the log too.
//
// At most 128 due scopes of a rule fire per envelope, because an envelope's results
// commit atomically. The rest fire at the next envelopes, or at further rule_due events.
//
// # Schedules
//
// A schedule ticks in each of its streams; the default is the stream it was installed
// through. The first tick creates a missing stream. Opaque streams get no ticks. A
// schedule starts when the ticker first loads it, and the last tick time is committed
// with each tick. An edit publishes the ticks that are due, and then restarts the schedule.
// Ticks missed during downtime or a forward clock change follow the
// catch-up policy. After a restore, the runs for such ticks are held; see [Options.Restored].
//
// A tick's ID derives from the schedule and the time, so setting the clock back never
// duplicates a tick. An interval schedule then keeps its phase, or restarts if its last
// tick is more than one interval in the future. If the clock then returns, the schedule
// resumes after that tick.
package engine

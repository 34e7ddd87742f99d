// Package runs executes automation runs. It retries each run according to its rule until
// the run succeeds or becomes a dead letter.
//
// A [Pool] sleeps until it is woken or a run is due. It executes up to 128 runs
// concurrently, and up to 16 per rule and stream, so a hung action occupies only one
// slot. The store decides which runs are due and orders the runs of a scope. Each
// transition commits atomically with the event that reports it. The three rules of a job
// also start their runs in one order.
//
// # Transitions
//
//	pending, retrying                -> running        an attempt starts
//	running                          -> succeeded      the action succeeds
//	running                          -> retrying       it fails and has attempts left
//	running                          -> dead_lettered  it fails permanently
//	any except succeeded             -> pending        retry command
//	pending, retrying, dead_lettered -> skipped        skip command, or expired or outdated
//	those three, or running          -> cancelled      cancel command, or rule archived
//
// Every transition increments the run's epoch and fails if the run changed after it was
// read. Only the current attempt can therefore record a result. Retrying or cancelling a
// running run ends its attempt immediately and cancels the action.
//
// Unless its rule sets a retry policy, package outbox orders and retries a run whose alert
// waits for a channel. The end of a state then gets about a day of attempts, while it is the
// newest run of its scope.
//
// # Crash recovery
//
// Runs in this process have no lease. Only one process can use a data folder, so a
// running run without a lease at startup is orphaned. Its attempt is recorded as
// abandoned, and the next one starts within seconds. A clean shutdown cancels the actions
// and records unfinished attempts as interrupted; these do not count toward the limit.
// External workers hold leases, which survive a restart.
//
// In both cases, a run becomes a dead letter instead if its attempt may have sent a request that
// the rule forbids repeating. The attempt commits a mark before such a request leaves, but after
// it has connected, so a kill while it connects loses no request.
//
// # Holds
//
// A held run starts only after a retry command. A restore holds the unfinished runs of its
// backup. While a [datafolder.Hold] is active, the pool also holds the runs that would call a
// device by themselves. When that hold ends, it releases the newest start or end of each state.
//
// # Rule changes
//
// An attempt uses the rule version that is current when it starts. Runs of a disabled
// rule wait. Runs of an archived rule are cancelled.
package runs

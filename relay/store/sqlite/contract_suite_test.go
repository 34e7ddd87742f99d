package sqlite_test

import (
	"testing"

	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// opener opens the store in folder, creating it if the folder is empty, and fails the test
// on error. The store must call publish with each new head after it is durable and before
// the write returns.
type opener func(t testing.TB, folder string, publish func([]store.Moved)) *sqlite.Store

// runContract tests the contract of [store.Store], whatever its file format.
// With -short, it skips the slow tests.
func runContract(t *testing.T, open opener) {
	for _, tt := range []struct {
		name string
		test func(*testing.T, opener)
	}{
		{"Creation", testCreation},
		{"Identity", testIdentity},
		{"FirstPosition", testFirstPosition},
		{"Kind", testKind},
		{"Events", testEvents},
		{"EventIDs", testEventIDs},
		{"GeneratedIDFormat", testGeneratedIDFormat},
		{"MalformedEvents", testMalformedEvents},
		{"RacingEvents", testRacingEvents},
		{"CorrelationChains", testCorrelationChains},
		{"LargePublication", testLargePublication},
		{"Commands", testCommands},
		{"RacingCommands", testRacingCommands},
		{"Types", testTypes},
		{"Epoch", testEpoch},
		{"HashChain", testHashChain},
		{"RacingWriters", testRacingWriters},
		{"RacingCreation", testRacingCreation},
		{"Repeat", testRepeat},
		{"RepeatAfterRestart", testRepeatAfterRestart},
		{"RacingRepeats", testRacingRepeats},
		{"Cursor", testCursor},
		{"CursorEverywhere", testCursorEverywhere},
		{"ReadAfterPosition", testReadAfterPosition},
		{"PageEntries", testPageEntries},
		{"PageBytes", testPageBytes},
		{"Heads", testHeads},
		{"Streams", testStreams},
		{"Stream", testStream},
		{"Back", testBack},
		{"BackBytes", testBackBytes},
		{"Record", testRecord},
		{"Epochs", testEpochs},
		{"Segments", testSegments},
		{"SegmentsFromTheMiddle", testSegmentsFromTheMiddle},
		{"Restore", testRestore},
		{"RestoreExtends", testRestoreExtends},
		{"RestoreEvents", testRestoreEvents},
		{"RestoreRefused", testRestoreRefused},
		{"RestoreInterrupted", testRestoreInterrupted},
		{"Totals", testTotals},
		{"Verify", testVerify},
		{"VerifyOne", testVerifyOne},
		{"VerifyDuringWrites", testVerifyDuringWrites},
		{"Notify", testNotify},
		{"NotifyInOrder", testNotifyInOrder},
		{"Cancelled", testCancelled},
		{"Closed", testClosed},
		{"CloseDuringWrites", testCloseDuringWrites},
		{"Reopen", testReopen},
		{"ManyEntries", testManyEntries},
		{"LargeEntry", testLargeEntry},
		{"LargeAndSmall", testLargeAndSmall},
		{"UpdateAutomation", testUpdateAutomation},
		{"UpdateAutomationStale", testUpdateAutomationStale},
		{"UpdateAutomationCommand", testUpdateAutomationCommand},
		{"UpdateAutomationWithoutStream", testUpdateAutomationWithoutStream},
		{"UpdateAutomationMalformed", testUpdateAutomationMalformed},
		{"RuleVersions", testRuleVersions},
		{"RacingVersions", testRacingVersions},
		{"SyncedRule", testSyncedRule},
		{"States", testStates},
		{"Schedules", testSchedules},
		{"RunLifecycle", testRunLifecycle},
		{"RunOrder", testRunOrder},
		{"RacingRuns", testRacingRuns},
		{"RuleRuns", testRuleRuns},
		{"RuleRunsBytes", testRuleRunsBytes},
		{"Leases", testLeases},
		{"UnfinishedRuns", testUnfinishedRuns},
		{"DeadLetters", testDeadLetters},
		{"PruneRuns", testPruneRuns},
		{"RunModel", testRunModel},
		{"Model", testModel},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			tt.test(t, open)
		})
	}
}

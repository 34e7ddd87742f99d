package relay_test

import (
	"slices"
	"testing"

	"hearth/relay/admin"
	"hearth/relay/browse"
	"hearth/relay/relaytest"
)

// A block gets its digest when an append or an import fills it. The blocks from before the start get theirs too.
func TestDigestsFollowStreams(t *testing.T) {
	enableVerification(t)
	block := slices.Repeat([][]byte{[]byte("text")}, browse.BlockSize)
	waitForDigests := func(srv *relaytest.Server, stream string, blocks uint64) {
		t.Helper()
		relaytest.Eventually(t, "the digests of "+stream, func() bool {
			result, err := srv.Owner().Scan(t.Context(), admin.ScanQuery{Stream: relaytest.Ref(stream), Search: "absent"})
			return err == nil && result.Skipped == blocks*browse.BlockSize
		})
	}

	dir := t.TempDir()
	srv := relaytest.Start(t, dir)
	srv.Append(t, "notes", 1, block...)
	waitForDigests(srv, "notes", 1)
	srv.Append(t, "notes", 1, block[1:]...)
	srv.Append(t, "notes", 1, block[0])
	waitForDigests(srv, "notes", 2)

	other := relaytest.Start(t, t.TempDir())
	other.Import(t, srv.Export(t, "notes"))
	waitForDigests(other, "notes", 2)

	srv.Stop(t)
	srv = relaytest.Start(t, dir)
	srv.Append(t, "log", 1, block...)
	waitForDigests(srv, "notes", 2)
}

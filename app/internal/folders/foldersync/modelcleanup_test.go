package foldersync

import (
	"errors"
	"slices"
	"time"

	"hearth/relay/admin/computer"
	"hearth/relay/client"
)

// cleanUp runs a clean-up that may be killed, or may race with a sync.
func (m *model) cleanUp() {
	i := m.random.IntN(3)
	c, other := m.computers[i], m.computers[(i+1)%3]
	m.sync(c)

	m.releaseRewound(c)

	cleanup := m.openCleanup(c)
	defer cleanup.Close()

	var policy computer.CleanupPolicy
	switch m.random.IntN(4) {
	case 0:
		policy.Keep = new(time.Duration)
		clear(m.synced)
	case 1:
		policy.Keep = new(time.Hour)
	default:
		if deleted, _ := cleanup.Deleted(); len(deleted) > 0 {
			policy.Purge = []string{deleted[m.random.IntN(len(deleted))].Path}
		}
	}

	selected, err := cleanup.purgedContents(policy.Purge, new(decision))
	check(m.t, err)
	for _, content := range m.contents {
		if selected[recordOf(content).contentID()] {
			m.purged[content] = true
		}
	}

	step, disturb := m.random.IntN(5), m.random.IntN(3)
	cleanup.crashPoint = func() {
		step--
		if step == -1 && disturb == 0 {
			panic(killSignal)
		} else if step == -1 && disturb == 1 {
			m.sync(other)
		}
	}
	runUntilKilled(func() {
		// The other computer's new version can need a chunk that was to be dropped.
		if _, err := cleanup.Run(m.t.Context(), cleanup.mustPlan(m.t, policy), nil); disturb != 1 || !errors.Is(err, errPurgeIncomplete) {
			m.checkCleanup(err)
		}
	})

	// A queued entry, or a restore, can bring back what its author did not know to be purged.
	queued := slices.ContainsFunc(m.computers, func(c *machine) bool { n, _, _ := c.client.Queued(); return n > 0 || c.isBusy() })
	if !queued && !m.faults.restores {
		m.noteRemoved(cleanup.log)
	}
}

// checkCleanup accepts an incomplete purge while a blob is damaged. That blob stays as long as a
// kept version needs a piece of it that cannot be copied.
func (m *model) checkCleanup(err error) {
	m.t.Helper()
	lost, lostErr := m.LostBlobs(m.t.Context(), "notes")
	check(m.t, lostErr)
	if len(lost) == 0 || !errors.Is(err, errPurgeIncomplete) {
		check(m.t, err)
	}
}

func recordOf(content string) record {
	return record{Kind: kindFile, Chunks: []chunk{chunkOf([]byte(content))}}
}

// noteRemoved finds the purged contents that the relay lacks, and checks that none has returned.
func (m *model) noteRemoved(r *replica) {
	check(m.t, r.pull(m.t.Context()))
	r = newReplica(r.index, r.stream)
	listed, err := r.listBlobs(m.t.Context())
	check(m.t, err)

	// A killed clean-up leaves retired blobs. Their content is still on the relay, and a computer
	// that has not confirmed the purge copies it.
	retired, err := r.index.retiredPlaces(func(id client.BlobID) bool { _, ok := listed[id]; return ok })
	check(m.t, err)
	r.retired = retired

	for content := range m.purged {
		exists, err := r.index.hasChunks(recordOf(content), nil)
		check(m.t, err)
		stored, err := r.canFetch(recordOf(content)) // the log can list a lost blob
		check(m.t, err)
		if stored && m.removed[content] {
			m.t.Fatalf("%q is back on the relay", content)
		}
		purged, err := r.index.isPurged(recordOf(content))
		check(m.t, err)
		m.removed[content] = purged && !exists && !stored
	}
}

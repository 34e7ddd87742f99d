package foldersync

import (
	"testing"

	"hearth/internal/testutil/needtest"
)

func TestOnlyRenamesIntoNewDirectoriesAreFollowed(t *testing.T) {
	needtest.Long(t, "starts a relay for each case")
	const film = "a long film"
	for name, test := range map[string]struct {
		local   files   // not synced yet
		changes []files // each is synced elsewhere
		want    files
	}{
		"filed from an empty directory": {
			changes: []files{{"Inbox/scan": "scan"}, {"Inbox/scan": gone, "Archive/scan": "scan"}, {"Inbox/ticket": "1"}},
			want:    files{"Inbox/ticket": "1"},
		},
		"filed from a new directory": {
			changes: []files{{"New/scan": "scan"}, {"New/scan": gone, "Archive/scan": "scan"}, {"New/ticket": "1"}},
			want:    files{"Inbox": emptyDir, "New/ticket": "1"},
		},
		"copied from a new directory": {
			changes: []files{{"New/scan": "scan"}, {"Archive/scan": "scan"}},
			want:    files{"Inbox": emptyDir, "New/scan": "scan"},
		},
		"moved into an empty directory": {
			changes: []files{{"Archive/film": gone, "Inbox/film": film, "Inbox/ticket": "1"}},
			want:    files{"Inbox/film": film, "Inbox/ticket": "1"},
		},
		"moved into a directory that is new here too": {
			local:   files{"New/ticket": "1"},
			changes: []files{{"Archive/film": gone, "New/film": film}},
			want:    files{"Inbox": emptyDir, "New/film": film, "New/ticket": "1"},
		},
		"moved out and deleted": {
			changes: []files{{"Archive/film": gone, "New/film": film}, {"New/film": gone, "New/ticket": "1"}},
			want:    files{"Inbox": emptyDir, "New/ticket": "1"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			_, a, b := pair(t, files{"Inbox": emptyDir, "Archive/film": film})
			b.leaveOff(nil, "Archive")
			b.apply(test.local)
			for _, change := range test.changes {
				a.apply(change)
				syncAll(a)
			}

			syncAll(b)
			b.wantContent(test.want)
		})
	}
}

package automations

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/relay/admin"
)

func numberedRuns(numbers ...uint64) []admin.Run {
	list := make([]admin.Run, len(numbers))
	for i, n := range numbers {
		list[i].Number = n
	}
	return list
}

func TestRunsAreMerged(t *testing.T) {
	for _, test := range []struct {
		name       string
		all        []uint64
		next, from uint64
		page       []uint64
		pageNext   uint64
		want       []uint64
		wantNext   uint64
	}{
		{"first page", nil, 0, 0, []uint64{9, 8, 7}, 7, []uint64{9, 8, 7}, 7},
		{"older page", []uint64{9, 8, 7}, 7, 7, []uint64{6, 5}, 0, []uint64{9, 8, 7, 6, 5}, 0},
		{"new runs", []uint64{9, 8, 7, 6}, 6, 0, []uint64{11, 10, 9}, 9, []uint64{11, 10, 9, 8, 7, 6}, 6},
		{"removed runs", []uint64{9, 8, 7, 6}, 6, 0, []uint64{9, 7}, 7, []uint64{9, 7, 6}, 6},
		{"removed in the middle", []uint64{9, 8, 7, 6, 5}, 5, 9, []uint64{7, 6}, 6, []uint64{9, 7, 6, 5}, 5},
		{"gap after new runs", []uint64{3, 2}, 2, 0, []uint64{9, 8, 7}, 7, []uint64{9, 8, 7}, 7},
		{"complete page", []uint64{9, 8, 7}, 7, 0, []uint64{9}, 0, []uint64{9}, 0},
		{"none", []uint64{9, 8, 7}, 7, 0, nil, 0, nil, 0},
	} {
		got, next := mergePage(numberedRuns(test.all...), test.next, test.from, admin.RunList{Runs: numberedRuns(test.page...), Next: test.pageNext})
		if diff := cmp.Diff(numberedRuns(test.want...), append([]admin.Run{}, got...)); diff != "" || next != test.wantNext {
			t.Errorf("%s: next = %d, want %d (-want +got):\n%s", test.name, next, test.wantNext, diff)
		}
	}
}

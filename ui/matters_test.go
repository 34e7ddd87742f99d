package ui

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/relay/console"
)

func TestIssues(t *testing.T) {
	type summary struct {
		Title    string
		Severity severity
		To       destination
	}
	broken := func(n int) (o console.Overview) {
		for i := range n {
			o.Damaged = append(o.Damaged, console.Damage{
				StreamRef: console.StreamRef{Space: defaultSpace, Name: fmt.Sprintf("stream-%d", i)},
				Position:  7, Reason: "a link does not fit",
			})
		}
		return o
	}
	for _, test := range []struct {
		name   string
		health healthSnapshot
		want   []summary
	}{
		{"healthy", healthSnapshot{overview: console.Overview{DiskFree: 1e12}}, nil},
		{"a problem", healthSnapshot{overview: console.Overview{Problem: "It is broken."}}, []summary{{"It is broken.", critical, toSettings}}},
		{
			"full disk is reported once",
			healthSnapshot{overview: console.Overview{Problem: "The disk is full.", DiskFree: 1000}},
			[]summary{{"The disk is full.", critical, toFolder}},
		},
		{
			"low disk space",
			healthSnapshot{overview: console.Overview{DiskFree: 1_400_000_000}},
			[]summary{{"Only 1.4 GB of disk space left.", warning, toFolder}},
		},
		{
			"damage",
			healthSnapshot{overview: broken(1)},
			[]summary{{"Stream “stream-0” is corrupt at position 7.", critical, toStream}},
		},
		{
			"many corrupt streams",
			healthSnapshot{overview: broken(5)},
			[]summary{
				{"Stream “stream-0” is corrupt at position 7.", critical, toStream},
				{"Stream “stream-1” is corrupt at position 7.", critical, toStream},
				{"Stream “stream-2” is corrupt at position 7.", critical, toStream},
				{"2 more streams are corrupt.", critical, toStreams},
			},
		},
		{
			"warnings and reminders",
			healthSnapshot{
				overview: console.Overview{Open: true}, unseen: 2, newest: console.Refusal{Code: "busy"},
				network: console.Neighbourhood{Trouble: "multicast is blocked"},
			},
			[]summary{
				{"2 new refusals.", warning, toRefusals},
				{"Devices may not find this relay automatically.", warning, toNetwork},
				{"Anyone on this network can read and write.", reminder, toSettings},
			},
		},
	} {
		t.Run(test.name, func(t *testing.T) {
			var got []summary
			for _, m := range test.health.issues() {
				got = append(got, summary{m.title, m.severity, m.link.to})
				if m.button == "" {
					t.Errorf("%q has no button", m.title)
				}
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}

package streamlog

import (
	"testing"

	"fyne.io/fyne/v2/test"

	"hearth/relay/admin"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

func TestChainNavigation(t *testing.T) {
	s := screentest.New(t)
	s.Publish(append([]string{`{"type":"begins","message":"here"}`}, screentest.NumberedEvents("noise", 5)...)...)
	e := openLog(s)
	first, _ := e.listing.cached(1)
	s.PostEvents(`{"events":[{"event":{"type":"continues","message":"there"}}],"correlation_id":"` + first.ID + `"}`)
	s.Reload()
	e.list.Select(0)
	s.Drain()
	uitest.TapText(t, e.pane.content, "Chain · 1")
	uitest.WantText(t, e.pane.content, "Chain · 1", "Causes", "begins", "started the chain · here", "Effects", "None so far.")
	test.Tap(e.pane.chain.lines[0].Clickable)
	s.Drain()
	if e.pane.position != 1 || e.rows().SelectedRow() != 6 {
		t.Errorf("opened event %d in row %d, want event 1 in row 6", e.pane.position, e.rows().SelectedRow())
	}
	uitest.WantText(t, e.pane.content, "None. This event started the chain.", "continues", "there")
	e.list.Select(3)
	s.Drain()
	uitest.WantText(t, e.pane.content, "None. This event started the chain.", "None so far.")
	uitest.WantNoText(t, e.pane.content, "Search further")
}

func TestIncompleteChain(t *testing.T) {
	event := func(position uint64) admin.Event { return admin.Event{Position: position, ID: "e", Type: "t"} }
	for _, test := range []struct {
		name  string
		chain admin.Chain
		want  []string
	}{
		{"no related events", admin.Chain{From: 1, To: 5, Head: 5}, []string{"None. This event started the chain.", "None so far."}},
		{"missing first event", admin.Chain{Began: "root", From: 1, To: 5, Head: 5}, []string{"The chain's first event, root, was not found in this stream."}},
		{"missing firing and run", admin.Chain{Firing: "f1", Run: "r1", From: 40, To: 50, Head: 60}, []string{
			"Firing f1 was not found since event 40.", "Run r1 was not found since event 40.",
			"None up to event 50.", "Searched events 40 to 50.", "Search further",
		}},
		{"truncated", admin.Chain{
			From: 1, To: 5, Head: 5, MoreCauses: true, MoreEffects: true,
			Causes:  []admin.Related{{Event: event(1), Relation: admin.RelationChain}},
			Effects: []admin.Related{{Event: event(3), Relation: admin.RelationFired}},
		}, []string{"More causes are not shown.", "rule fired", "More effects are not shown."}},
	} {
		s := screentest.New(t)
		v := newChainView(s.Env, func(admin.Event) {}, func(string) {})
		v.show(test.chain)
		v.content.Resize(v.content.MinSize().AddWidthHeight(400, 400))
		t.Run(test.name, func(t *testing.T) { uitest.WantText(t, v.content, test.want...) })
	}
}

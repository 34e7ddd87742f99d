package streamlog

import (
	"context"
	"strings"
	"testing"
	"time"

	"hearth/relay/admin"
	"hearth/ui/internal/uitest"
	"hearth/ui/internal/uitest/screentest"
)

func publishPlugs(t *testing.T) *screentest.Harness {
	h := screentest.New(t)
	h.Publish(
		`{"type":"fridge","apower":47.123456,"volts":230}`, `{"type":"fridge","total":12}`,
		`{"type":"kettle","apower":2000}`, `{"type":"kettle","total":3}`,
		`{"type":"lamp","apower":60}`, `{"type":"door"}`,
	)
	return h
}

func TestChartedCellKeepsTheLastValue(t *testing.T) {
	h := publishPlugs(t)
	spy := spyOn(h)
	s := openLog(h)
	s.choose("Group by", "By type")
	s.choose("Chart", "apower")
	s.columns.header.SortBy(fieldColumn)
	uitest.WantText(t, s.list, "47.123456")

	s.click(0)
	spy.queries = nil
	s.tap("‹ Groups")
	s.tick("Columns", "volts")
	s.wantGroups("kettle 2: [~2000] [] total 3", "lamp 1: [60] [] ", "fridge 2: [~47.123456] [] total 12", "door 1: [] [] ")
	if len(spy.queries) > 0 {
		t.Errorf("the way back and a column took the scans %v", spy.queries)
	}

	s.choose("Save matches…", "CSV, for a spreadsheet")
	if saved := s.saveAs("plugs.csv"); strings.Contains(saved, "47.123456") {
		t.Errorf("saved an earlier value:\n%s", saved)
	}
	h.TapDialog("Close")

	h.Publish(`{"type":"kettle","apower":0}`, `{"type":"lamp","total":1}`, `{"type":"fridge","apower":"unavailable"}`)
	h.Reload()
	s.wantGroups("fridge 3: [unavailable] [] ", "lamp 2: [~60] [] total 1", "kettle 3: [0] [] ", "door 1: [] [] ")
}

func TestLastValueEndsWithTheChart(t *testing.T) {
	s := openLog(publishPlugs(t))
	s.search("kettle")
	s.tick("Columns", "apower")
	s.choose("Group by", "By type")
	s.choose("Chart", "apower")
	s.wantGroups("kettle 2: [~2000] total 3")
	s.choose("Chart: apower", noChart)
	s.wantGroups("kettle 2: [] total 3")
}

// slowScans takes longer than a step for each scan.
type slowScans struct{ admin.Owner }

func (s slowScans) Scan(ctx context.Context, q admin.ScanQuery) (admin.ScanResult, error) {
	time.Sleep(stepTime + time.Millisecond)
	return s.Owner.Scan(ctx, q)
}

func TestGroupsDoNotWaitForAllLastValues(t *testing.T) {
	h := publishPlugs(t)
	h.Env.Owner = slowScans{h.Env.Owner}
	s := openLog(h)
	s.choose("Chart", "apower")
	s.groupBy.choose("type")
	s.afterFirstStep(func() { uitest.WantText(t, s.list, "fridge", "kettle", "…") })
	s.wantGroups("fridge 2: [~47.123456] total 12", "kettle 2: [~2000] total 3", "lamp 1: [60] ", "door 1: [] ")
}

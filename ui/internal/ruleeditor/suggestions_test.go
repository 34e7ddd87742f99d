package ruleeditor

import (
	"slices"
	"testing"

	"hearth/internal/testutil/needtest"
	"hearth/ui/internal/shell"
)

func TestFormOffersAQuietType(t *testing.T) {
	needtest.Long(t, "publishes more events than one scan reads")
	s, v := newRuleFixture(t)
	s.Publish(`{"type":"bell","data":{"button":"front"}}`)
	const batch = 100
	for range shell.FacetScanLimit/batch + 1 {
		s.Publish(slices.Repeat([]string{`{"type":"plug"}`}, batch)...)
	}

	wantSample := func() {
		t.Helper()
		s.WaitFor("the bell's fields", func() bool { return slices.Equal(v.ruleForm.samples.values("data.button"), []string{"front"}) })
	}
	v.CreateFor(house, "bell") // the type is known before the scan finds it
	wantSample()

	v.Create(nil)
	s.choose(v.ruleForm.streams, "house")
	s.choose(v.ruleForm.types, "bell")
	wantSample()
}

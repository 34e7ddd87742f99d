package engine

import (
	"fmt"
	"testing"
	"time"
)

// BenchmarkEvaluateScopes evaluates and commits the reports of 1,000 sensors. In the state rule's
// worst case, each report changes its scope.
func BenchmarkEvaluateScopes(b *testing.B) {
	const scopes = 1000
	state := fanRule{70, 60, time.Hour, 0, "both"}.json(true)
	for _, test := range []struct {
		name, rule string
		humid      int // one sensor in this many
	}{
		{"absence", absenceRule("climate", "1h", `,"grace":true`, `,"scope":{"fields":["room"]}`), 1},
		{"state/all waiting", state, 1},
		{"state/a tenth waiting", state, 10},
	} {
		b.Run(test.name, func(b *testing.B) {
			reports := make([]string, scopes)
			for i := range reports {
				humidity := 45
				if i%test.humid == 0 {
					humidity = 85
				}
				reports[i] = fmt.Sprintf(`{"type":"climate","room":"room %d","h":%d.5,"celsius":21.3,"battery":97,"linkquality":120}`, i, humidity)
			}
			p := newTestEngine(b, 0)
			p.put(test.rule)

			for b.Loop() {
				b.StopTimer()
				p.publish(reports...)
				b.StartTimer()
				p.evaluate()
			}
			b.ReportMetric(float64(scopes*b.N)/b.Elapsed().Seconds(), "events/s")
		})
	}
}

package housetest

import (
	"bytes"
	"encoding/json"
	"slices"
	"testing"
	"time"
)

func TestQuirks(t *testing.T) {
	for _, c := range []struct {
		span, silence time.Duration
		rings         int
	}{
		{2 * time.Hour, time.Hour, 1},
		{8 * Day, 3 * Day, 2},
	} {
		byType := make(map[string][]Event)
		thermometers := make(map[string]bool)
		for e := range (House{End: evening, Span: c.span, Quirks: true}).Events() {
			var report struct {
				Type string
				Data struct{ Temperature *float64 }
			}
			if err := json.Unmarshal(e.JSON, &report); err != nil {
				t.Fatalf("%s: %v", e.JSON, err)
			}

			byType[report.Type] = append(byType[report.Type], e)
			if report.Data.Temperature != nil {
				thermometers[report.Type] = true
			}
		}

		if len(thermometers) != 10 {
			t.Errorf("%v: %d types have a temperature, want 10", c.span, len(thermometers))
		}
		if rings := len(byType["zigbee2mqtt/Doorbell"]); rings != c.rings {
			t.Errorf("%v: the doorbell rings %d times, want %d", c.span, rings, c.rings)
		}

		leak := byType["zigbee2mqtt/Boiler leak"]
		silence := evening.Sub(leak[len(leak)-1].Time)
		if silence.Truncate(10*time.Minute) != c.silence {
			t.Errorf("%v: the sensor is silent for %v, want %v", c.span, silence, c.silence)
		}

		plug := byType["shellyplusplugs-a1b2c3aa77e1/events/rpc"]
		slices.Reverse(plug)
		for i, wantPower := range []bool{false, true, false} {
			hasPower := bytes.Contains(plug[i].JSON, []byte(`"apower"`))
			hasTotal := bytes.Contains(plug[i].JSON, []byte(`"total"`))
			if hasPower != wantPower || hasTotal == wantPower {
				t.Errorf("%v: message %d from the end is %s", c.span, i, plug[i].JSON)
			}
		}
	}
}

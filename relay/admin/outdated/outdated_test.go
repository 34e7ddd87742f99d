package outdated

import (
	"errors"
	"fmt"
	"io"
	"iter"
	"maps"
	"slices"
	"strings"
	"testing"
)

// envelopes converts lines such as "tick on", "fired RUN RULE SCOPE MATCHED" and "succeeded RUN".
// Any other line is an event that the reader omits.
func envelopes(lines []string) Reader {
	return func(_, _ string, after uint64) iter.Seq2[[]byte, error] {
		return func(yield func([]byte, error) bool) {
			for i := after; i < uint64(len(lines)); i++ {
				var event string
				switch w := strings.Fields(lines[i]); w[0] {
				case "tick":
					event = fmt.Sprintf(`"type":"tick","schedule":%q,"at":"2027-01-01T06:00:00Z"`, w[1])
				case "fired":
					event = fmt.Sprintf(`"type":"rule_fired","firing_id":%q,"rule":%q,"scope_key":%q,"matched":[%s]`, w[1], w[2], w[3], w[4])
				case "succeeded":
					event = fmt.Sprintf(`"type":"run_succeeded","run_id":%q`, w[1])
				case "skipped":
					event = fmt.Sprintf(`"type":"run_skipped","run_id":%q,"held":%s`, w[1], w[2])
				case "damaged":
					yield(nil, io.ErrUnexpectedEOF)
					return
				default:
					continue
				}
				if !yield(fmt.Appendf(nil, `{"seq":%d,"event":{%s}}`, i+1, event), nil) {
					return
				}
			}
		}
	}
}

func TestFind(t *testing.T) {
	const on = "tick on, fired a heater x 1, "
	for log, want := range map[string]bool{
		on + "tick off, fired b heater x 3, succeeded b, damaged":                     true,
		on + "tick off, fired b heater x 3":                                           false,
		on + "tick off, fired b pump x 3, succeeded b":                                false,
		on + "tick off, fired b heater y 3, succeeded b":                              false,
		on + "button, fired b heater x 3, succeeded b":                                false,
		on + "fired refired heater x 1, succeeded refired":                            false,
		on + "succeeded a, tick off, fired b heater x 4, succeeded b":                 false,
		on + "tick off, fired b heater x 3, tick on, fired c heater x 5, succeeded c": true,
		on + "tick off, fired b heater x 3, skipped b false":                          false,
		on + "tick off, fired b heater x 3, skipped b true":                           true,
		on + "tick off, fired held heater x 3":                                        true,
		"button, fired a heater x 1, damaged":                                         false,
	} {
		ticks, err := Find([]Run{{ID: "a", FiredAt: 1}}, []Run{{ID: "held"}}, envelopes(strings.Split(log, ", ")))
		if tick, got := ticks[0]; err != nil || got != want || got && tick.Schedule != "on" {
			t.Errorf("%s: %v, %v; want outdated = %t", log, ticks, err, want)
		}
	}
}

func TestFindKeepsLaterRuns(t *testing.T) {
	log := strings.Split("tick on, fired a r x 1, tick off, fired b r x 3, tick on, fired c r x 5, succeeded b", ", ")
	runs := []Run{{ID: "c", FiredAt: 5}, {ID: "a", FiredAt: 1}}
	ticks, err := Find(runs, runs, envelopes(log))
	if got := slices.Collect(maps.Keys(ticks)); err != nil || !slices.Equal(got, []int{1}) {
		t.Errorf("outdated = %v, %v; want only the older run", got, err)
	}

	if _, err := Find(runs, nil, envelopes(append(log, "damaged"))); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("with an unreadable stream: %v", err)
	}
}

// Held runs that are retried together execute in order.
func TestFindKeepsHeldRuns(t *testing.T) {
	runs := []Run{{ID: "a", FiredAt: 1}, {ID: "b", FiredAt: 3}}
	ticks, err := Find(runs, runs, envelopes([]string{"tick on", "fired a r x 1", "tick off", "fired b r x 3"}))
	if len(ticks) > 0 || err != nil {
		t.Errorf("outdated = %v, %v; want none", ticks, err)
	}
}

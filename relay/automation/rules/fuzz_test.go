package rules

import (
	"bytes"
	"encoding/json"
	"testing"
	"time"
)

// A valid rule survives a round trip and evaluates without error. An invalid one yields
// complete field errors.
func FuzzParse(f *testing.F) {
	for _, v := range readVectors(f).Rules {
		f.Add([]byte(v.Rule))
	}
	for _, text := range sampleRules {
		f.Add([]byte(text))
	}
	f.Add(stateRule(isOpen+`,"for":"1m","until":{"kind":"cel","expression":"event.pid in [1, null]"},"until_for":5,"fire":"both"`, "", ""))
	f.Add(stateRule(`"is":{"kind":"where","field":"switch:0.DS18B20-1","op":"gt","value":5},"fire":"end"`, "", ""))
	f.Add(stateRule(`"is":{"kind":"on","types":["log"]},"until":{"kind":"cel","expression":"double(event['pid']) > 1.0"}`, "", ""))
	f.Add([]byte(`{"name":"a","when":{"filter":{"kind":"on","types":["log"]},"pattern":{"kind":"absence","within":5,"grace":true}},
		"then":{"action":"worker","params":{"a":["{{ b }}"]}},"expires":"5m"}`))
	f.Add([]byte(`{"name":"a","when":{"filter":{"kind":"cel","expression":"event['a'].b < 3 && ts.getHours() > 1"},
		"pattern":{"kind":"state","is":{"kind":"where","field":"c","op":"in","value":["−1","“x”"]}}},
		"then":{"action":"notify","params":{"a":[{"b":"{{ {'}}': active}['}}'] }} {{ active"}]}}}`))
	f.Add([]byte(`{"name":"a","when":{"filter":{"kind":"cel","expression":"type in ['log'] && has(event.a) || [1].exists(n, n == -event.pid)"},
		"pattern":{"kind":"state","is":{"kind":"cel","expression":"type == 'log' && event.pid < 0"}}},"then":{"action":"a"}}`))
	_, text := houseEvent(2)
	f.Fuzz(func(t *testing.T, rule []byte) {
		r, err := Parse(rule)
		if err != nil {
			for _, e := range fieldErrors(t, err) {
				if e.Msg == "" || e.Type == "" {
					t.Errorf("field error without message or type: %+v", e)
				}
			}
			return
		}
		written, err := json.Marshal(r)
		if err != nil {
			t.Fatal(err)
		}
		again, err := Parse(written)
		if err != nil {
			t.Fatalf("%v: %s", err, written)
		}
		if twice, _ := json.Marshal(again); !bytes.Equal(written, twice) || r.Definition() != again.Definition() {
			t.Errorf("round trip changed %s to %s", written, twice)
		}
		e := &Envelope{Seq: 1, TS: 1, Type: "log", Event: readEvent(t, text)}
		outcome, err := r.Evaluate(new(r.Begin(0)), new(MapMemory), e, 8)
		if err != nil {
			t.Error(err)
		}

		tally := r.NewTally()
		err = tally.AddEvent(*e, nil)
		tally.AddOutcome(outcome)
		summary := append(tally.Summary(), tally.Warnings()...)
		if err != nil || tally.Counts().Passed < len(outcome.Firings) {
			t.Errorf("the tally says %q, %v", summary, err)
		}
	})
}

// A valid schedule survives a round trip, and its tick times increase.
func FuzzParseSchedule(f *testing.F) {
	for _, text := range []string{
		`{"name":"a","every":"PT1H"}`, `{"name":"b","cron":"30 2 * * *","timezone":"America/New_York","catch_up":"all","max_catch_up":7}`,
		`{"name":"c","cron":"0 0 29 2 *","streams":["x"]}`, `{"name":"d","every":0.1}`,
	} {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		s, err := ParseSchedule(text)
		if err != nil {
			fieldErrors(t, err)
			return
		}
		written, err := json.Marshal(s)
		if err != nil {
			t.Fatal(err)
		}
		again, err := ParseSchedule(written)
		if err != nil {
			t.Fatalf("%v: %s", err, written)
		}
		if twice, _ := json.Marshal(again); !bytes.Equal(written, twice) {
			t.Errorf("round trip changed %s to %s", written, twice)
		}
		at := time.Date(2026, 11, 30, 12, 0, 0, 0, time.UTC)
		for range 3 {
			next := s.Next(at)
			if next.IsZero() {
				break
			}
			if !next.After(at) {
				t.Fatalf("Next(%s) = %s, want a later time", at, next)
			}
			at = next
		}
	})
}

// A valid expression has a next time, which matches its fields.
func FuzzParseCron(f *testing.F) {
	for _, text := range []string{"* * * * *", "30 2 * * *", "*/15 9-17 * * mon-fri", "0 0 L * *", "0 0 LW 2 5#5,1L", "59 23 31 12 7", "0 0 29 2 *"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		c, err := ParseCron(text)
		if err != nil {
			return
		}
		at := time.Date(2026, 11, 30, 12, 0, 0, 0, time.UTC)
		next := c.Next(at, time.UTC)
		if !next.After(at) || next.Second() != 0 || !c.matches(dateOf(next)) || !c.hours.has(next.Hour()) || !c.minutes.has(next.Minute()) {
			t.Errorf("%q: Next = %s, want a matching future time", text, next)
		}
	})
}

// A decoded value survives a round trip, and ReadEvent agrees with Decode.
func FuzzDecode(f *testing.F) {
	for _, text := range []string{
		`null`, `[1,1.0,-0,1e3,12345678901234567890]`, `{"a":{"b":["x","\ud83d\ude00"]},"":true}`, `{"a":1,"a":2}`, `1e999`, `"\u0000"`, ` 7 `,
	} {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		kept := bytes.Clone(text)
		v, err := Decode(text)
		if !bytes.Equal(text, kept) {
			t.Fatal("Decode modified its input")
		}
		e, eventErr := ReadEvent(text)
		if err != nil {
			return
		}
		again, err := Decode([]byte(Text(v)))
		if err != nil || Text(again) != Text(v) || !equal(v, again) {
			t.Errorf("%s: round trip changed %s to %s, %v", text, Text(v), Text(again), err)
		}
		o, ok := v.(Object)
		if ok != (eventErr == nil) {
			t.Fatalf("%s: ReadEvent disagrees with Decode: %v", text, eventErr)
		}
		for name, member := range o {
			m := e.member(name)
			if m == nil {
				t.Fatalf("%s: member %q is missing", text, name)
			}
			m.decode()
			if m.err != nil || !equal(m.value, member) {
				t.Errorf("%s: member %q differs: %s, %v", text, name, Text(m.value), m.err)
			}
		}
	})
}

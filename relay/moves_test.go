package relay_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/automation"
	"hearth/relay/relaytest"
)

// sensorRelay is a relay in fake time with a sensor that has reported for five minutes. The last
// four reports about it are delayed.
type sensorRelay struct {
	*testing.T
	*relay.Relay
	readings uint64
}

func withSensor(t *testing.T, test func(s *sensorRelay)) {
	synctest.Test(t, func(t *testing.T) {
		r, err := relay.Open(t.Context(), t.TempDir(), relay.Options{SystemEvents: []automation.SystemEventKind{automation.StreamsMoved}})
		s := &sensorRelay{T: t, Relay: r}
		s.must(err)
		defer func() { s.must(r.Shutdown(context.Background())) }()

		s.report(5)
		test(s)
	})
}

func (s *sensorRelay) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

// report publishes a reading every minute.
func (s *sensorRelay) report(minutes int) {
	s.Helper()
	for range minutes {
		_, err := s.Owner().PublishEvent(s.Context(), relaytest.Ref("sensor"), `{"type":"reading"}`)
		s.must(err)
		s.readings++
		time.Sleep(time.Minute + 1300*time.Microsecond) // offset from the relay's timers
	}
}

// moves returns the stream_moved events, without counting as their reader.
func (s *sensorRelay) moves() (list []automation.StreamMoved) {
	s.Helper()
	for seq := uint64(1); ; seq++ {
		data, err := s.Owner().EntryData(s.Context(), relaytest.Ref(automation.RelayStream), seq)
		if err != nil {
			return list
		}

		var e struct{ Event automation.StreamMoved }
		s.must(json.Unmarshal(data, &e))
		if e.Event.Moves > 0 {
			list = append(list, e.Event)
		}
	}
}

// wantCurrent checks that the reports cover all readings.
func (s *sensorRelay) wantCurrent() {
	s.Helper()
	list := s.moves()
	var moves uint64
	for _, m := range list {
		moves += m.Moves
	}
	if moves != s.readings || list[len(list)-1].Head != s.readings {
		s.Errorf("got %+v after %d readings", list, s.readings)
	}
}

// wantReports checks the number of reports that some minutes of readings cause.
func (s *sensorRelay) wantReports(minutes, want int) {
	s.Helper()
	before := len(s.moves())
	s.report(minutes)
	if got := len(s.moves()) - before; got != want {
		s.Errorf("got %d reports in %d minutes, want %d", got, minutes, want)
	}
}

func (s *sensorRelay) get(query string) string {
	s.Helper()
	q := httptest.NewRequestWithContext(s.Context(), http.MethodGet, "http://127.0.0.1/reflex/v1/streams/_relay/events"+query, nil)
	q.RemoteAddr = "127.0.0.1:1234"
	w := httptest.NewRecorder()
	s.ServeHTTP(w, q)
	if w.Code != http.StatusOK {
		s.Fatalf("got %d %s", w.Code, w.Body)
	}
	return w.Body.String()
}

func (s *sensorRelay) putRule(members string) {
	s.Helper()
	rule := fmt.Sprintf(`{"name":"r",%s,"then":{"action":"notify","params":{"title":"t"}}}`, members)
	_, err := s.Owner().PutRule(s.Context(), relaytest.Ref(automation.RelayStream), rule)
	s.must(err)
}

// Rules and readers of other types leave a sensor at one report an hour.
func TestUnusedMovesAreDelayed(t *testing.T) {
	withSensor(t, func(s *sensorRelay) {
		s.wantReports(60, 1)
		s.putRule(`"when":{"filter":{"kind":"on","types":["backup_failed"]}}`)
		s.get("?type=noticed")
		s.wantReports(125, 2)

		time.Sleep(time.Hour)
		s.wantCurrent()
	})
}

// The first read shows the current head, and a client that polls daily misses no report.
func TestReadersGetEveryMove(t *testing.T) {
	ref := relaytest.Ref(automation.RelayStream)
	for name, read := range map[string]func(s *sensorRelay){
		"REST": func(s *sensorRelay) { s.get("") },
		"REST by type": func(s *sensorRelay) {
			if got := s.get("?type=stream_moved"); !strings.Contains(got, `"head":5,"moves":4`) {
				s.Errorf("got %s, want the delayed report", got)
			}
		},
		"window's entries": func(s *sensorRelay) {
			_, err := s.Owner().Entries(s.Context(), ref, 0, 10)
			s.must(err)
		},
		"window's events": func(s *sensorRelay) {
			_, err := s.Owner().Events(s.Context(), ref, admin.EventQuery{Limit: 10})
			s.must(err)
		},
	} {
		t.Run(name, func(t *testing.T) {
			withSensor(t, func(s *sensorRelay) {
				read(s)
				s.wantCurrent()

				time.Sleep(24 * time.Hour)
				s.wantReports(5, 5)

				time.Sleep(2 * time.Hour)
				s.wantReports(5, 1)
			})
		})
	}
}

// A rule that is added later gets every move from then on, and none of the earlier ones.
func TestRulesGetEveryMove(t *testing.T) {
	const onMove = `"when":{"filter":{"kind":"on","types":["stream_moved"]}`
	for name, rule := range map[string]string{
		"by type":  onMove + `}`,
		"any type": `"when":{"filter":{"kind":"where","field":"stream","op":"eq","value":"sensor"}}`,
		"absence":  onMove + `,"pattern":{"kind":"absence","within":"PT3M"}}`,
		"disabled": onMove + `},"enabled":false`,
	} {
		t.Run(name, func(t *testing.T) {
			withSensor(t, func(s *sensorRelay) {
				s.putRule(rule)
				s.wantCurrent()

				time.Sleep(time.Minute)
				s.wantReports(10, 10)
				if got := strings.Count(s.get("?type=noticed"), `"noticed"`); got > 0 && (name == "absence" || name == "disabled") || name == "by type" && got != 10 {
					s.Errorf("the rule fired %d times", got)
				}
			})
		})
	}
}

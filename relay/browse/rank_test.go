package browse

import (
	"strings"
	"testing"
)

func TestRowLeadsWithItsMessage(t *testing.T) {
	id := strings.Repeat("5c", 16)
	for want, record := range map[string]Record{
		"msg lookup failed · name updater · pid 7":              entry(`{"name":"updater","pid":7,"msg":"lookup failed"}`),
		"content hello · kind 1 · id " + id:                     entry(`{"id":"` + id + `","kind":1,"content":"hello"}`),
		"title Soup · body Boil it · n 1":                       entry(`{"n":1,"body":"Boil it","title":"Soup"}`),
		"body backup done · n 1":                                event(`{"type":"a","n":1,"body":"backup done"}`),
		"body nice · n 1":                                       event(`{"type":"a","data":{"n":1,"body":"nice"},"body":"{…}"}`),
		"action opened · pr.title Typo · pr.n 1 · pr.url x://y": event(`{"type":"a","data":{"action":"opened","pr":{"url":"x://y","n":1,"title":"Typo"}}}`),
		"address 0x00158d0001a2b3c4 · device.name lamp":         entry(`{"address":"0x00158d0001a2b3c4","device":{"name":"lamp"}}`),
		"note see x://y · n 1":                                  entry(`{"note":"see x://y","n":1}`),
	} {
		if got := record.Row("").String(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestSeverity(t *testing.T) {
	for content, want := range map[string]Severity{
		`{"level":"warn"}`:                       Warning,
		`{"Severity":"WARNING"}`:                 Warning,
		`{"log":{"level":"Fatal"}}`:              Failure,
		`{"level":"error","severity":"warning"}`: Failure,
		"\xa1\x65level\x63err":                   Failure,
		`{"level":"info","msg":"error"}`:         Routine,
		`{"level":50}`:                           Routine,
		`{"checks":[{"level":"error"}]}`:         Routine,
		`{"loglevel":"error"}`:                   Routine,
		"error":                                  Routine,

		`{"level":50,"time":1,"pid":7,"hostname":"a","msg":"failed"}`:      Failure,
		`{"level":60,"time":1,"pid":7,"hostname":"a"}`:                     Failure,
		`{"name":"bunyan","hostname":"a","pid":7,"level":40}`:              Warning,
		`{"data":{"level":50,"pid":7,"hostname":"a"}}`:                     Failure,
		`{"level":30,"time":1,"pid":7,"hostname":"a","level":50}`:          Routine,
		`{"level":30,"time":1,"pid":7,"hostname":"a","tank":{"level":50}}`: Routine,
		`{"level":50,"time":1,"hostname":"dimmer","msg":"set"}`:            Routine,
		`{"level":50,"pid":{"p":1,"i":2},"hostname":"tank"}`:               Routine,

		`time=2027-01-06T05:00:00Z level=ERROR msg="backup failed"`:  Failure,
		`time="2027-01-06 05:00" level="warning" msg=slow`:           Warning,
		`Jan 06 05:00:00 study hearth[7]: level=ERROR+4 msg=stopped`: Failure,
		"\x1b[2mlevel=\x1b[0merror":                                  Failure,
		`{"MESSAGE":"level=WARN msg=slow","PRIORITY":"6"}`:           Warning,
		`{"level":"info","msg":"level=error a=1"}`:                   Routine,
		`{"filter":"level=error"}`:                                   Routine,
		`level=INFO msg=set level=error`:                             Routine,
		`msg="a=\" level=error b=1" level=INFO`:                      Routine,
		`changed to level=error today`:                               Routine,
		`loglevel=error a=1`:                                         Routine,
		`tank=1 level=50 pid=7`:                                      Routine,
	} {
		if got := entry(content).Severity(); got != want {
			t.Errorf("%s: got %d, want %d", content, got, want)
		}
	}
}

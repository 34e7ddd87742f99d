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
	} {
		if got := entry(content).Severity(); got != want {
			t.Errorf("%s: got %d, want %d", content, got, want)
		}
	}
}

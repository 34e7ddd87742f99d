package rules

import (
	"errors"
	"strings"
	"testing"
	"time"

	"hearth/internal/testutil/alloctest"
)

var actionLanguage = NewLanguage(map[string]any{"event": Object{}, "ts": time.Time{}})

func evalAction(t *testing.T, text string, event any) (any, error) {
	t.Helper()
	x, err := actionLanguage.Expression(text)
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return x.Value(Bind().With("event", event).With("ts", time.Date(2026, 7, 1, 18, 30, 59, 123456000, time.UTC)))
}

func TestFunctions(t *testing.T) {
	event, err := Decode([]byte(`{"echo": "-4.5\n", "padded": " \t7\r\n", "c": 62.27451680630036, "hosts": ["nas", "pi"], "alerts": [
		{"status": "resolved", "host": "nas"}, {"status": "firing", "host": "pi"}, {"status": "firing", "host": "tv"}]}`))
	if err != nil {
		t.Fatal(err)
	}
	local := time.Date(2026, 7, 1, 18, 30, 0, 0, time.UTC).Local().Format("2006-01-02 15:04 MST")

	for text, want := range map[string]string{
		`double(event.echo)`:                `-4.5`,
		`double(' -4.5 ') > -12`:            `true`,
		`int(event.padded)`:                 `7`,
		`uint(event.padded)`:                `7`,
		`int(event.c)`:                      `62`,
		`math.round(event.c)`:               `62`,
		`math.round(event.c) == 62`:         `true`,
		`math.round(event.c, 1)`:            `62.3`,
		`math.round(event.c * 10) / 10`:     `62.3`,
		`string(math.round(event.c)) + '%'`: `"62%"`,
		`math.round(-2.5)`:                  `-3`,
		`[math.round(-0.04, 1)]`:            `[0.0]`,
		`math.round(31, 2)`:                 `31`,
		`math.round(1e300, 17)`:             `1e+300`,

		`event.hosts.join(', ')`:                         `"nas, pi"`,
		`event.hosts.join()`:                             `"naspi"`,
		`[].join(', ')`:                                  `""`,
		`[1, 1234567.5, true, null, 'x'].join('/')`:      `"1/1234567.5/true//x"`,
		`[1.4, 2.6].map(x, math.round(x)).join(' and ')`: `"1 and 3"`,

		`event.alerts.filter(a, a.status == 'firing').map(a, a.host).join(', ')`: `"pi, tv"`,

		`'%s: %.2f kWh'.format(['oven', 1.5])`: `"oven: 1.50 kWh"`,
		`'%.1f%% of %d'.format([31, 2])`:       `"31.0% of 2"`,

		`localTime(ts)`:                                     `"` + local + `"`,
		`localTime(ts, 'europe/berlin')`:                    `"2026-07-01 20:30 CEST"`,
		`localTime('2026-01-01T00:30:00.123+01:00', 'UTC')`: `"2025-12-31 23:30 UTC"`,
		`localTime('0001-01-01T00:00:00Z')`:                 `""`,
		`localTime(86400, 'America/New_York')`:              `"1970-01-01 19:00 EST"`,
		`localTime(86400.5, 'UTC')`:                         `"1970-01-02 00:00 UTC"`,
	} {
		got, err := evalAction(t, text, event)
		if err != nil || string(readable.append(nil, got)) != want {
			t.Errorf("%s = %s, %v; want %s", text, readable.append(nil, got), err, want)
		}
	}

	for text, want := range map[string]string{
		`double(event.echo + '1')`:        "conversion error",
		`math.round(event.echo)`:          "convert the text with double()",
		`math.round(event.hosts)`:         "needs a number, not list",
		`math.round(event.c, -1)`:         "0 to 17 decimals",
		`math.round(event.c, event.c)`:    "no such overload",
		`event.alerts.join(', ')`:         "select a field",
		`event.echo.join(', ')`:           "no such overload",
		`event.hosts.join(event.c)`:       "no such overload",
		`event.missing.join(', ')`:        "no such key: missing",
		`'%s'.format([event.hosts])`:      "cannot format a list",
		`'%s'.format([event])`:            "cannot format a map",
		`'%s'.format(event.c)`:            "no such overload",
		`'%.999999999f'.format([1.0])`:    "precision",
		`localTime(event.echo)`:           "needs a timestamp",
		`localTime(1e300)`:                "needs a timestamp",
		`localTime(1782930600000)`:        "needs a timestamp",
		`localTime(ts, 'Europe/Nowhere')`: "unknown time zone",
	} {
		_, err := evalAction(t, text, event)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want an error with %q", text, err, want)
		}
	}
}

// Firing must not depend on the computer's time zone.
func TestFiltersLackLocalTime(t *testing.T) {
	if err := (&CEL{Expression: `localTime(ts) != ''`}).compile(); err == nil {
		t.Error("a filter can call localTime")
	}
	if err := (&CEL{Expression: `math.round(double(event.c)) == 62 && event.hosts.join() != ''`}).compile(); err != nil {
		t.Error(err)
	}
}

// A function that would exceed the cost limit builds no text, and its error cannot be
// ignored to try again.
func TestFunctionCost(t *testing.T) {
	event := Object{"text": strings.Repeat("x", 500_000), "pattern": strings.Repeat("%s", 1000), "list": make(List, 1000)}
	for _, text := range []string{
		`event.list.join(event.text)`,
		`event.list.map(x, event.text).join()`,
		`event.pattern.format(event.list.map(x, event.text))`,
		`event.list.exists(x, event.list.join(event.text) == '') || true`,
		`event.list.exists(x, [event.text, []].join() == '') || true`,
		`event.list.exists(x, '%s%s'.format([event.text]) == '') || true`,
		`event.list.exists(x, double(event.text) > 0) || true`,
		`event.list.map(x, localTime(ts, 'Europe/Berlin'))`,
	} {
		var err error
		allocated := alloctest.Bytes(func() { _, err = evalAction(t, text, event) })

		if !errors.Is(err, errCost) {
			t.Errorf("%s: got %v, want %v", text, err, errCost)
		}
		if allocated > 50<<20 {
			t.Errorf("%s allocated %d bytes", text, allocated)
		}
	}
}

// An element in brackets works like a field after a dot.
func TestFunctionsOfElements(t *testing.T) {
	event, err := Decode([]byte(`{"data": {"t:0": "2", "n": 3, "b": "true", "l": ["4.5"], "at": "2026-07-01T18:30:00Z"}}`))
	if err != nil {
		t.Fatal(err)
	}

	for _, text := range []string{
		`double(event.data['t:0']) == 2.0`, `double(event.data['n']) == 3.0`, `double(event.data.l[0]) == 4.5`, `int(event.data['t:0']) == 2`,
		`string(event.data['n']) == '3'`, `bool(event.data['b'])`, `size(event.data['t:0']) == 1`, `event.data['l'].size() == 1`,
		`timestamp(event.data['at']) < ts`, `-event.data['n'] < 0`, `event.data['n'] + 0.5 == 3.5`, `double(event.data['n'] + 1) == 4.0`,
	} {
		if got, err := evalAction(t, text, event); got != true || err != nil {
			t.Errorf("%s = %v, %v", text, got, err)
		}
	}
}

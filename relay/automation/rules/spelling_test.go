package rules

import (
	"encoding/binary"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf16"
)

func scheduleFromFile(t *testing.T, text string) Schedule {
	t.Helper()
	drafts, err := Drafts([]byte(text))
	if err != nil {
		t.Fatalf("%q: %v", text, err)
	}
	s, err := ParseSchedule(drafts[0].JSON)
	if err != nil {
		t.Fatalf("%q: %v", text, err)
	}
	return s
}

func TestScheduleSpellings(t *testing.T) {
	for _, test := range []struct{ typed, means, warning string }{
		{"every: 24h", "every: P1D", ""},
		{"every: 90m", "every: 5400", ""},
		{"every: 1d", "every: P1D", ""},
		{"every: 5 minutes", "every: PT5M", ""},
		{"every: P5M", "every: P150D", "PT5M"},
		{"every: 05:00", "every: PT5H", "hours"},
		{`cron: "@Daily"`, "cron: 0 0 * * *", ""},
		{"cron: 0 9 * * SAT-SUN", "cron: 0 9 * * 0,6", ""},
		{"cron: 0 9 * * fri-tues/2", "cron: 0 9 * * 5,0,2", ""},
		{"cron: 0 9 * april monday", "cron: 0 9 * 4 1", ""},
		{"cron: 0 9 1 nov-feb *", "cron: 0 9 1 1,2,11,12 *", ""},
		{`cron: "*/60 * * * *"`, "cron: 0 * * * *", ""},
		{`cron: "*/90 * * * *"`, "cron: 0 * * * *", "use every"},
		{"cron: 1/9223372036854775807 * * * *", "cron: 1 * * * *", "use every"},
	} {
		const head = "name: s\ncatch_up: all\n"
		got, want := scheduleFromFile(t, head+test.typed), scheduleFromFile(t, head+test.means)
		from, to := time.Unix(0, 0), time.Unix(0, 0).AddDate(1, 0, 0)
		if !slices.EqualFunc(got.Due(from, to), want.Due(from, to), time.Time.Equal) {
			t.Errorf("%q does not tick like %q", test.typed, test.means)
		}
		var warning string
		if len(got.Warnings) > 0 {
			warning = got.Warnings[0].Msg
		}
		if !mentions(warning, test.warning) {
			t.Errorf("%q: warning = %q, want %q", test.typed, warning, test.warning)
		}
	}
}

func TestZoneIgnoresCase(t *testing.T) {
	for _, want := range []string{"UTC", "Europe/Berlin", "America/New_York", "America/Port-au-Prince", "US/Eastern", "Etc/GMT+1"} {
		for _, typed := range []string{want, strings.ToLower(want), strings.ToUpper(want)} {
			if got := scheduleFromFile(t, "name: s\nevery: 1\ntimezone: "+typed).Zone.String(); got != want {
				t.Errorf("zone %s = %s, want %s", typed, got, want)
			}
		}
	}
}

func TestWindowsEncodings(t *testing.T) {
	for _, text := range []string{"\ufeffname: Küche 😀\r\nevery: 1\r\n", "\ufeff" + `{"name": "Küche \ud83d\ude00", "every": 1}`} {
		var little, big []byte
		for _, unit := range utf16.Encode([]rune(text)) {
			little, big = binary.LittleEndian.AppendUint16(little, unit), binary.BigEndian.AppendUint16(big, unit)
		}
		for _, file := range []string{text, string(little), string(big)} {
			if got := scheduleFromFile(t, file).Name; got != "Küche 😀" {
				t.Errorf("%q: name = %q", file, got)
			}
		}
	}
}

func TestSyntaxHints(t *testing.T) {
	for line, want := range map[string]string{
		"  cron: */5 * * * *":                   "put it in quotes",
		"  cron: * * * * *":                     "put it in quotes",
		"  cron: @daily":                        "put it in quotes",
		"  text: {{ event.c }}":                 "put it in quotes",
		"  text: {{ event.c }} degrees":         "put it in quotes",
		"  params: {text: It is {{ event.c }}}": "put it in quotes",
		"  text: Alarm: open":                   "put it in quotes",
		"  expression: !event.open":             "put it in quotes",
		`  value: "\d+"`:                        "single quotes",
		"```":                                   "Markdown fence",
		"// note\nb: 1":                         "comments must start with #",
		"b:\u00a01\nc: 1":                       "no-break space",
		"\tb: 1":                                "indented with a tab",
		"  text: K\xfcche":                      "save it as UTF-8",
	} {
		_, err := Drafts([]byte("name: s\nthen:\n  a: 1\n" + line + "\n"))
		if got, ok := errors.AsType[*TextError](err); !ok || got.Line != 4 || !strings.Contains(got.Msg, want) {
			t.Errorf("%q: error = %v, want %q in line 4", line, err, want)
		}
	}
}

func TestDecimalCommaHint(t *testing.T) {
	text, err := fromYAML([]byte("{name: s, every: 30,5}"))
	if err == nil {
		_, err = ParseSchedule(text)
	}
	if err == nil || !strings.Contains(err.Error(), "decimal point") {
		t.Errorf("error = %v, want a hint about the decimal point", err)
	}
}

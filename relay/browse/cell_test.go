package browse

import (
	"slices"
	"strings"
	"testing"
	"time"
)

func cellTexts(cells []Cell) (texts []string) {
	for _, c := range cells {
		texts = append(texts, c.Text)
	}
	return texts
}

func TestCells(t *testing.T) {
	record := event(`{"type":"t","data":{"c":-5.10,"f":"35.1","state":"O\u001b[2JN","none":null,"load":[1,2]},"c":7}`)
	cells := record.Cells([]string{"data.c", "data.f", "data.load[1]", "data.state", "data.none", "f", "data"}, "")
	if got, want := cellTexts(cells), []string{"-5.10", "35.1", "2", `O\u001b[2JN`, "", "", ""}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	for i, c := range cells {
		if c.IsNumber != (i < 3) {
			t.Errorf("%q is a number: %v", c.Text, c.IsNumber)
		}
	}
}

func TestCellsOfAPreview(t *testing.T) {
	record := entry(`{"a":1,"b":12`)
	record.Partial = true
	if got := cellTexts(record.Cells([]string{"a", "b", "c"}, "")); !slices.Equal(got, []string{"1", "…", "…"}) {
		t.Errorf("got %q", got)
	}
}

func TestCellOrder(t *testing.T) {
	cells := entry(`["room 10","100",9.5,"Room 2",-20]`).Cells([]string{"[0]", "[1]", "[2]", "[3]", "[4]"}, "")
	slices.SortFunc(cells, Cell.Compare)
	if got := strings.Join(cellTexts(cells), ","); got != "-20,9.5,100,Room 2,room 10" {
		t.Errorf("got %s", got)
	}
}

func TestRowOrder(t *testing.T) {
	for content, want := range map[string]string{
		`{"type":"a/b","received":"2027-01-01T18:37:54Z","retained":false,"data":{"battery":97,"text":"hi"}}`: "text hi · battery 97 · retained false · received 2027-01-01T18:37:54Z",
		`{"type":"rtl_433","data":{"time":"2027-01-01 18:38:50","model":"TH","id":181,"c":-5.1}}`:             "model TH · id 181 · c -5.1 · time 2027-01-01 18:38:50",
		`{"type":"a/POWER","retained":false,"data":"ON"}`:                                                     "data ON · retained false",
		`{"type":"a","sensor_id":7,"c":1}`:                                                                    "sensor_id 7 · c 1",
		`{"type":"run_started","run_id":7,"rule":"bell"}`:                                                     "rule bell · run_id 7",
	} {
		if got := event(content).Row("").String(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}

	if got := event(`{"type":"a","data":{"c":1,"d":2},"c":3}`).Row("", "data.c").String(); got != "d 2 · c 3" {
		t.Errorf("without data.c, the row is %q", got)
	}
}

func TestRowStartsWithItsHeadline(t *testing.T) {
	long := strings.Repeat("x", 190)
	for content, want := range map[string]string{
		`{"op":"put","updated":"2027-01-02T10:38:00Z","id":"7f","title":"Seeds"}`: "title Seeds · op put · id 7f · updated 2027",
		`{"_PID":"1","MESSAGE":"` + long + `"}`:                                   "MESSAGE " + long + " · _PID 1",
		`{"Text":"Dear diary","Title":"2027-01-02"}`:                              "Title 2027-01-02 · Text Dear diary",
		`{"ink":[` + strings.Repeat("1,", 500) + `1],"title":"Sketch"}`:           "title Sketch · ink 1, 1",
		"\xa2\x62id\x07\x65title\x62Hi":                                           "title Hi · id 7",
		`{"c":21,"device":{"name":"attic"},"data":1}`:                             "c 21 · device.name attic · data 1",
		`["2027-01-02",{"n":1,"name":"a"}]`:                                       "2027-01-02 · n 1 · name a",
	} {
		if got := entry(content).Row("").String(); !strings.HasPrefix(got, want) {
			t.Errorf("got %q, want the start %q", got, want)
		}
	}
}

func TestRowEndsWithRepetitions(t *testing.T) {
	for content, want := range map[string]string{
		`{"type":"plug-1/events/rpc","data":{"src":"plug-1","dst":"plug-1/events","ts":1800000000.5,"w":47}}`: "w 47 · ts 1800000000.5 · src plug-1 · dst plug-1/events",
		`{"type":"z/Attic","name":"Attic","at":1800000001000,"bytes":1700000000}`:                             "bytes 1700000000 · at 1800000001000 · name Attic",
		`{"type":"smoke/0/on","a":"0","b":"on","c":"ok","d":5}`:                                               "a 0 · b on · c ok · d 5",
	} {
		record := event(content)
		record.Time = time.Unix(1_800_000_000, 0)
		if got := record.Row("").String(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestStates(t *testing.T) {
	for text, want := range map[string]string{"ON": "on", "off": "off", "Open": "open", "CLOSED": "closed", "CLOSE": "closed", "True": "true", "online": "", "1": ""} {
		record := entry(`{"state":"` + text + `"}`)
		n, states, ok := chartedValue(record, "state")
		if got := states.Labels()[int(n)]; got != want || ok != (text != "online") {
			t.Errorf("%s is %q, %v", text, got, ok)
		}
	}
}

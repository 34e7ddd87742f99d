package browse

import (
	"encoding/json/jsontext"
	"fmt"
	"math/big"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"hearth/internal/base/escape"
	"hearth/relay/admin"
	"hearth/relay/admin/render"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

func searchFinds(t rapid.TB, r Record, search string) bool {
	return scanFinds(t, r, admin.ScanQuery{Search: search})
}

var searchTests = []struct {
	record         Record
	found, missing []string
}{
	{
		event(`{"type":"door","contact":true,"battery_low":false,"room":"bedroom 12","state":"unlocked"}`),
		[]string{
			`"contact": true`, "CONTACT == TRUE", "contact===true state!==locked", `room="Bedroom 12"`, `"room 1"`, "state!=locked door", "type=door,contact=true",
			"room=", "room !=", `room="bed`, `"room":`, `"room": "bed`, `"bed`, `oor", "contact": true`, `", "contact": true`,
			`"seq": 190`, `"actor": {`, `"name": "hall"`, `seq": 190,`, `"evt_0bed17c0ffee"`, "17c0ffee contact=true",
		},
		[]string{
			`"contact": false`, `{"contact":false}`, `"state": "locked"`, `"room": "bedroom 1"`, "low=false", "state!==unlocked", "color!=red",
			`"door contact"`, `"seq": 19`, "seq=190", `"house"`, "contact>0", `door "contact": false`, "contact=true attic",
		},
	},
	{
		entry(`{"n":9007199254740993,"c":21.50,"version":"1.1","hook":" 7 ","big":1e400,"zero":-0,"CO2 (ppm)":900}`),
		[]string{"n>9007199254740992", "c=2.15e1", "c <= 21.5", "c>21.", "version=1.1", "hook <10", "big>1e399", "zero=0", `"co2 (ppm)">"800"`},
		[]string{"n=9007199254740992", "c<21.5", "c>21,5", "c>2x", "c>-", "version=1.10", "zero<0", "c!=21.5"},
	},
	{
		entry(`{"wet":"1","power":"0.00","flood":"True","agent":"007","version":"1.10"}`),
		[]string{"wet=1", "wet=1.0", "power=0", "flood=true", "agent=007", "version=1.10"},
		[]string{"wet=01", "wet!=1", "power!=0", `power="0"`, "agent=7", "version=1.1"},
	},
	{
		entry(`{"id":1,"box":{"id":2,"load":[3,4]},"tags":["ab","c"],"none":[],"text":"","error":{"code":5}}`),
		[]string{
			"id=1", "box.id=2", "id!=2", `"id": 2,`, `"box": {"id": 2}`, "load=4", "load[1]>3", "tags=c", `"tags": ["c", "ab"]`,
			"none!=a", `text=""`, "error!=null",
		},
		[]string{"id=2", `"id": 2`, `"box": {"id": 1}`, "ox.id=2", "load[0]>3", "tags!=c", `"tags": ["a"]`, `none=""`, "error=5"},
	},
	{
		event(`{"type":"plug","POWER":"ON","ENERGY":{"Power":2100},"c":null,"old":{"c":35}}`),
		[]string{"power>2000", "power=on", `"Power": 2100`, "c=null"},
		[]string{"power<2000", "power!=on", "power!=2100", "c>30"},
	},
	{
		entry(`Jul  1 10:00 src_port=22 port=8080 t=21.5 ip=10.0.0.1. user="a b" <x> got {"ok":true} a->b 端口id=7`),
		[]string{`"Jul 1 "`, "port=8080", "port = 8080", "ip=10.0.0.1", `user="a b"`, `"ok": true`, "jul <x>", "a->b", "id=7", "port!=80", "port>80"},
		[]string{`"Jul 10"`, "port=80", "port=22", "t=21", "port!=8080", "port>8080", `"ok": false`, "value!=1"},
	},
	{
		entry(`at=2027-01-04T10:00:00Z level="error" msg="set level=info, \"now\"" http.took=1500 err= größe=3`),
		[]string{"level=error", "level!=info", "took>100", "http.took=1.5e3", "at>=2027-01-04", `msg="set level=info, \"now\""`, `err=""`, "GRÖßE>2"},
		[]string{"level=info", "level!=error", "took<100", "at<2027-01-04", "msg=set", `err!=""`, "user!=a"},
	},
	{
		entry(`run --jobs=4 (took=5), user=ann; a=1,b=2 c=21,5 url=/p?x=1&y=2 list=[1, 2] unit=15ms end=done.`),
		[]string{"jobs>3", "took=5", "user=ann", "a=1", "b>1", "c=21,5", "url=/p?x=1&y=2", "y>1", "list=[1, 2]", "unit=15ms", "end=done"},
		[]string{"took!=5", "user!=ann", "a>1", "c=21", "c<22", "url=/p", "unit>1", "end!=done"},
	},
	{entry(`dir="C:\Users\a" cut="no end`), []string{`dir="C:\Users\a"`, `cut="no end"`}, []string{`dir="C:"`}},
	{entry(strings.Repeat("a=[1,", 20_000) + " a=2"), []string{"a=2"}, []string{"a=3"}},
	{
		event(`{"type":"log","level":"info","message":"now set level=debug","ping":"<1ms"}`),
		[]string{`message "now set level=debug" · level info`, `ping "<1ms"`, `"level=debug"`, "lev=…"},
		[]string{"level=debug", "level = debug", "log level=debug", "set level=debug"},
	},
	{entry(`{"level":"info","msg":"set level=error failed"}`), nil, []string{"level=error", "failed level=error", "level=error failed"}},
	{entry(`{"id":1,"box":{"id":2},"by":"Smith"}`), []string{`"id": 2, Smith`, "\"id\": 2\n }"}, []string{`"id": 2 Smith,`, `"id": 2 Smith`}},
	{entry(`{"type":"load","y":3,"id":1}`), []string{`"load": [`}, []string{`"load": [3]`, `"load": []`, `"load": [{"id": 1}]`}},
	{entry(`{"load":[3,[4],{"id":1}],"o":{}}`), []string{`"load": [3, [4], {"id": 1}]`, "load!=[]", `"o": {}`, "o={}"}, []string{`"load": []`, "load=[]", "load=[3]", "o=[]"}},
	{entry(`{"tags":[],"text":"[]"}`), []string{`"tags": [ ]`, "tags=[]", "text=[]"}, []string{"tags!=[]", `tags="[]"`, "tags={}"}},
	{entry(`{"tags":[{"text":"a"}],"quoted":{"tags":[]}}`), []string{"tags!=[]", "quoted.tags=[]"}, []string{"tags=[]"}},
	{entry(`got {"load":[3,4]} user=(none)`), []string{`"load": [3, 4]`, "user=(none)"}, []string{`"load": [5]`, "user!=(none)"}},
	{entry("\xa1\x67celsius\xfa\x41\xf0\xcc\xcd"), []string{"celsius=30.1", "celsius<=30.1"}, []string{"celsius>30.1"}},
	{
		event(`{"type":"t","due":"2026-12-31","at":"2027-01-01T00:30:00.5+01:00","local":"2027-01-01 10:00","n":20270101}`),
		[]string{
			"due<2027-01-01", "due>=2026-12-31T23:00", "at>=2027-01-01", "at<=2027-01-01", "at<2026-12-31T23:31Z", "at>2027-01-01T00:30",
			"at>2027-01-01T00:00+0100", `local>"2027-01-01 09:59:59"`, "local<2027-01-01T10:01-08", "due=2026-12-31",
		},
		[]string{"due>2026-12-31", "at>2027-01-01", "at<2027-01-01", "at>2027-01-01T00:00Z", "n>2026-01-01", "due<2027-13-01", "due>2026"},
	},
	{entry("\x1b[36mport\x1b[0m=80\x1b[1m80"), []string{"port=8080", "port>80", "8080", `"t=8"`}, []string{"36m", "port=80"}},
	{event(`{"type":"t","m":"\u001b[31mre\u001b[0md"}`), []string{"red", "m=red", `"m": "\u001b[31mre\u001b[0md"`}, []string{"31m"}},
	{
		event(`{"type":"min","MİN":-5,"at":"15:30","url":"/a?b=c","log.target":"x","note":"if max>9","tmax":1}`),
		[]string{"min<-4", "at=15:30", "url=/a?b=c", "log.target=x", `note!=""`, "max>9"},
		[]string{"min>-5", "at=15", "max>0"},
	},
	{event(`{"type":"t","n":1,"\u004e":7}`), []string{"n>6"}, []string{"n>7"}},
	{entry("port 8443"), nil, []string{"56(84)"}},
	{entry("PING a 56(84) bytes"), []string{"56(84)", "("}, []string{"["}},
	{entry("\xbf\x61t\xc1\x18\x63\x01\x9f\x41\xff\xff\xff"), []string{"t>98", `{_ "t": 1(99), 1: [_ h'ff']}`, "1=h'ff'"}, []string{"t=1", "7(99)"}},
	{entry("21.5\n"), []string{"value>21", "VALUE=21.50"}, []string{"value>22", "celsius>21"}},
	{entry(strings.Repeat(`{"a":`, 9000) + "1" + strings.Repeat("}", 9000)), []string{"a.a=1"}, []string{"a=2"}},
}

func TestSearch(t *testing.T) {
	for _, test := range searchTests {
		for _, search := range slices.Concat(test.found, test.missing) {
			if got := searchFinds(t, test.record, search); got != slices.Contains(test.found, search) {
				t.Errorf("%q in %.80q: found is %v", search, test.record.Content, got)
			}
		}
	}
}

// plainField is a decoded scalar with its path.
type plainField struct {
	path  string
	value any
}

func plainFields(path string, value any) (fields []plainField) {
	switch value := value.(type) {
	case map[string]any:
		for name, member := range value {
			fields = append(fields, plainFields(path+"."+strings.ToLower(name), member)...)
		}
	case []any:
		for _, element := range value {
			fields = append(fields, plainFields(path, element)...)
		}
	default:
		fields = append(fields, plainField{path, value})
	}
	return fields
}

// plainTerm evaluates a term by the rules of the manual.
func plainTerm(fields []plainField, name, operator, value string) bool {
	operand, numeric := new(big.Rat).SetString(value)
	phrase := regexp.MustCompile(`(?i)(^| )` + regexp.QuoteMeta(name+operator+value) + `( |$)`)

	var whole, all []bool
	var hasPhrase, isObject bool
	for _, f := range fields {
		text := strings.Replace(fmt.Sprint(f.value), "<nil>", "null", 1)
		hasPhrase = hasPhrase || phrase.MatchString(text)
		isObject = isObject || strings.Contains(f.path, "."+name+".")

		n, isNumber := new(big.Rat).SetString(text)
		_, isString := f.value.(string)
		passes := strings.EqualFold(strings.TrimSuffix(text, ".0"), strings.TrimSuffix(strings.Trim(value, `"`), ".0"))
		if strings.ContainsAny(operator, "<>") || numeric && !isString {
			passes = numeric && isNumber && strings.Contains(operator, []string{"<", "=", ">"}[n.Cmp(operand)+1])
		}

		if strings.HasSuffix(f.path, "."+name) {
			all = append(all, passes)
		}
		if f.path == "."+name && (!numeric || isNumber || f.value == nil) {
			whole = append(whole, passes)
		}
	}

	switch {
	case whole != nil:
		all = whole
	case all == nil:
		return hasPhrase && !isObject || isObject && operator == "!="
	}
	return slices.Contains(all, true) != (operator == "!=")
}

// drawObject draws from few names and values, so that terms often meet them.
func drawObject(t *rapid.T, depth int) map[string]any {
	scalar := rapid.SampledFrom([]any{1, 10, -1.5, int64(1<<53 + 1), "1", "1.0", "Ü", "z z", "z v=1", "z=10", true, nil})
	object := make(map[string]any)
	for range 3 {
		name := rapid.SampledFrom([]string{"v", "Z", "z", "zÜ", "Ü"}).Draw(t, "name")
		switch rapid.IntRange(0, 1+2*min(depth, 1)).Draw(t, "kind") {
		case 0, 1:
			object[name] = scalar.Draw(t, "value")
		case 2:
			object[name] = drawObject(t, depth-1)
		default:
			object[name] = []any{scalar.Draw(t, "first"), drawObject(t, depth-1), scalar.Draw(t, "last")}
		}
	}
	return object
}

func TestTermsAgreeWithPlainMatcher(t *testing.T) {
	names := rapid.SampledFrom([]string{"v", "z", "ü", "zü", "v.z", "z.ü"})
	operators := rapid.SampledFrom([]string{"=", "!=", "<", "<=", ">", ">="})
	values := rapid.SampledFrom([]string{"1", "1.0", "10", "-15e-1", "9007199254740992", "ü", `"Z Z"`, "z", "true", "null"})
	rapid.Check(t, func(t *rapid.T) {
		object := drawObject(t, 2)
		object["type"] = "t"
		fields := plainFields("", object)
		record := drawEncoding(t, object)

		for range 30 {
			search := ""
			want := true
			for range rapid.IntRange(1, 2).Draw(t, "terms") {
				name := names.Draw(t, "name")
				operator := operators.Draw(t, "operator")
				value := values.Draw(t, "value")
				space := rapid.SampledFrom([]string{"", " "}).Draw(t, "space")
				search += " " + strings.ToUpper(name) + space + operator + space + value
				want = want && plainTerm(fields, name, operator, value)
			}
			if got := searchFinds(t, record, search); got != want {
				t.Fatalf("%q in %s: got %v", search, record.Text(), got)
			}
		}
	})
}

func TestCopiedSearchFindsItsRecord(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		_, record := drawRecord(t)
		copies := []string{record.Text()}
		if rapid.Bool().Draw(t, "text") {
			record = entry("a " + drawText(t) + drawText(t))
			copies = []string{record.Text()}
		}

		// A row does not quote its values, so they can look like terms.
		if row := record.Row("").String(); !strings.ContainsAny(row, `"=<>`) {
			copies = append(copies, row)
		}
		for _, data := range [][]byte{record.Content, record.Data} {
			pane := render.Views(data)[0].Text
			lines := strings.Split(pane, "\n")
			first := rapid.IntRange(0, len(lines)-1).Draw(t, "first")
			last := rapid.IntRange(first, len(lines)-1).Draw(t, "last")
			copies = append(copies, pane, strings.Join(lines[first:last+1], "\n"))
		}

		for _, text := range copies {
			hasWords := len(splitAtSeparators(text)) > 0
			if hasWords && len(text) <= MaxSearch && !searchFinds(t, record, text) {
				t.Fatalf("%q does not find %q", text, record.Content)
			}
		}
	})
}

// A search shows the events for which a rule with the same comparison fires.
func TestSearchOrdersTextLikeRules(t *testing.T) {
	texts := []string{
		"4", "5", "5.0", "-4.5", " 7\n", "007", ".5", "6.", "-.5", "1e1", "1E-1", "6e+0", "1e400",
		"+7", "+3.5", "+1234567", "+", "+-7", "-+7", "", "-", ".", "e", "1e", "--7", "7-", "7,5", "7 °C", "0x7", "1_0", "inf", "NaN", "1.2.3", "2026-01-01",
	}
	for op, symbol := range map[string]string{"lt": "<", "le": "<=", "gt": ">", "ge": ">="} {
		const spec = `{"name":"r","when":{"filter":{"kind":"where","field":"c","op":%q,"value":5}},"then":{"action":"a"}}`
		rule, err := rules.Parse(fmt.Appendf(nil, spec, op))
		if err != nil {
			t.Fatal(err)
		}

		for _, text := range texts {
			body := fmt.Sprintf(`{"type":"t","c":%q}`, text)
			e, err := rules.ReadEvent([]byte(body))
			if err != nil {
				t.Fatal(err)
			}
			fires := rule.Mismatch(&rules.Envelope{Type: "t", Event: e}) == ""
			if found := searchFinds(t, event(body), "c"+symbol+"5"); found != fires {
				t.Errorf("%q %s 5: the search says %t, and the rule %t", text, symbol, found, fires)
			}
		}
	}
}

// The filters that skip an event without parsing it never skip a match.
func FuzzEventFilters(f *testing.F) {
	for _, search := range []string{"n>1", "data.n = 2.5e0", `"n": 2.5`, "list<=3", "list[1]=4", "t=7", "level=5", `"set level" ü`} {
		f.Add(search, `{"n":2.5,"list":[3,4],"T":"7","text":"set level=5 Ü"}`)
	}
	f.Fuzz(func(t *testing.T, search, value string) {
		m, _ := newMatcher("", search)
		if m == nil || !jsontext.Value(value).IsValid() {
			return
		}

		data := []byte(envelope(`{"type":"a","data":` + value + `}`))
		e, err := store.ReadEnvelope(data)
		skipped := !m.mayHaveNumbers(data) || !m.mayMatch(data)
		if err == nil && m.matchEvent(e, data) && skipped {
			t.Errorf("%q skips its match %s", search, value)
		}
	})
}

// Any search is valid and has a safe hint, and neither the prefilter nor a digest changes its result.
func FuzzSearch(f *testing.F) {
	for _, test := range searchTests {
		data := string(test.record.Data[:min(len(test.record.Data), 400)])
		f.Add(strings.Join(test.found, " "), data)
		for _, search := range slices.Concat(test.found, test.missing) {
			f.Add(search, data)
		}
	}
	f.Fuzz(func(t *testing.T, search, data string) {
		if hint := SearchHint(search) + SearchWarning(search); hint != escape.TerminalLine(hint) {
			t.Errorf("unsafe hint %q", hint)
		}
		record := entry(data)
		if row := record.Row(search).String(); row != escape.TerminalLine(row) {
			t.Errorf("unsafe row %q", row)
		}
		g := newGrouper(search, false)
		group := Group{Key: groupKey(g.fold(record.document()))}
		g.label(&group, record.document())
		if (group.Key == NoValue) != (group.Value == "") {
			t.Errorf("got the group %+v", group)
		}

		m, err := newMatcher("", search)
		if err != nil && len(search) <= MaxSearch {
			t.Fatal(err)
		}
		if m == nil {
			return
		}
		if e, err := store.ReadEnvelope([]byte(data)); err == nil {
			m.mayHaveNumbers([]byte(data))
			m.matchEvent(e, []byte(data))
		}

		wantNoHiddenMatch(t, record, search)
		filtered := m.matchEntry([]byte(data))
		m.prefilter = prefilter{}
		if m.matchEntry([]byte(data)) != filtered {
			t.Error("the prefilter changed the result")
		}
	})
}

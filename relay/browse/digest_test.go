package browse

import (
	"bytes"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"hearth/internal/data/seal"
	"hearth/relay/admin"
	"hearth/relay/store"
)

func digestOf(records ...Record) *Digest {
	kind := store.Entries
	if records[0].isEvent() {
		kind = store.Events
	}

	b := NewDigestBuilder(kind, 1)
	for i, r := range records {
		b.Add(&store.Record{Seq: uint64(i + 1), Data: r.Data})
	}
	return b.Digest()
}

// rulesOut reports whether a scan skips the block of the records.
func rulesOut(t rapid.TB, q admin.ScanQuery, records ...Record) bool {
	c, err := NewCollector(admin.Stream{}, q)
	if err != nil {
		t.Fatal(err)
	}
	d := digestOf(records...)
	return d != nil && !c.mayMatchIn(d)
}

// wantNoHiddenMatch fails if text finds r, as a search or as words, but the digest of r rules it out.
// A block of one record is the strictest case, because further records only widen a digest.
func wantNoHiddenMatch(t rapid.TB, r Record, text string) {
	t.Helper()
	for _, q := range []admin.ScanQuery{{Search: text}, {Text: text}} {
		if len(text) <= MaxSearch && scanFinds(t, r, q) && rulesOut(t, q, r) {
			t.Fatalf("the digest of %q hides the match of %+v", r.Text(), q)
		}
	}
}

func TestDigestKeepsMatchesOfExamples(t *testing.T) {
	for _, test := range searchTests {
		for _, search := range test.found {
			wantNoHiddenMatch(t, test.record, search)
		}
	}
}

func TestDigestKeepsMatchesOfTerms(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		_, record := drawLawRecord(t)
		for range 20 {
			wantNoHiddenMatch(t, record, drawCompleteTerm(t))
		}
	})
}

// Each piece of a record's text is tried as a search, also in upper case and as a phrase.
func TestDigestKeepsMatchesOfPieces(t *testing.T) {
	pieces := rapid.SampledFrom([]string{
		"wifi", "İı", "ſ\u212a", "e\u0301", "é", `\u00e9`, `\u0301`, `\u0041`, `\\`, `\n`, `\"`, `\u001b[31m`,
		"日本", " ", "\u00a0", ".", "/", ":", "n", "n>2", "=", "1", "-1.50",
	})
	text := rapid.Map(rapid.SliceOfN(pieces, 1, 4), func(p []string) string { return strings.Join(p, "") })

	rapid.Check(t, func(t *rapid.T) {
		a, b, c := text.Draw(t, "outer"), text.Draw(t, "inner"), text.Draw(t, "value")
		object := `{"type":"t","` + a + `":[{"` + b + `":"` + c + `"},2]}`
		pair := b + `="` + c + `"`
		line := unescape(a) + " " + pair
		record := rapid.SampledFrom([]Record{event(object), entry(object), entry(line)}).Draw(t, "record")

		all := []rune(fmt.Sprintf("%s.%s=%s %s", unescape(a), unescape(b), unescape(c), pair))
		for range 10 {
			start := rapid.IntRange(0, len(all)-1).Draw(t, "start")
			piece := string(all[start:rapid.IntRange(start+1, len(all)).Draw(t, "end")])
			for _, search := range []string{piece, strings.ToUpper(piece), quote(piece)} {
				wantNoHiddenMatch(t, record, search)
			}
		}
	})
}

// drawPairs returns a log line whose values can have two readings or escapes, with color codes anywhere.
func drawPairs(t *rapid.T) string {
	names := rapid.SampledFrom([]string{"n", "N", "http.n", "--n", "größe", "e\u0301", "value"})
	pieces := rapid.SampledFrom([]string{
		"1", "25", "-1.50", "e3", "wifi", "2027-01-02", ",", ".", ";", ")", "&n=7", " ", "\u0301",
		`\u0032`, `\u00f6`, `\u0301`, `\u001b[0m`, `\\`, `\n`, `\/`, `\"`, `\U`,
	})

	var line []rune
	for range rapid.IntRange(1, 3).Draw(t, "pairs") {
		format := rapid.SampledFrom([]string{"%s=%s ", "%s=%s,", `%s="%s" `, `%s="%s`, "(%s=%s)", "%s=[%s] "}).Draw(t, "format")
		value := strings.Join(rapid.SliceOfN(pieces, 0, 3).Draw(t, "value"), "")
		line = append(line, []rune(fmt.Sprintf(format, names.Draw(t, "name"), value))...)
	}
	for range rapid.IntRange(0, 3).Draw(t, "colors") {
		line = slices.Insert(line, rapid.IntRange(0, len(line)).Draw(t, "color"), []rune("\x1b[31m")...)
	}
	return string(line)
}

// Each reading of each pair is tried with all operators, and with the probes of a hint.
func TestDigestKeepsMatchesOfPairs(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		record := entry(drawPairs(t))
		new(walker).walkPairs(record.Content, func(f field, written []byte) bool {
			wantNoHiddenMatch(t, record, string(written))
			for _, name := range []string{string(f.path), string(lastName(f.path))} {
				for _, test := range []string{anyValue, anyDate, anyNumber, ">2", "<2"} {
					wantNoHiddenMatch(t, record, name+test)
				}
				for _, operator := range []string{"=", "!=", "<=", ">="} {
					wantNoHiddenMatch(t, record, name+operator+string(f.value))
					wantNoHiddenMatch(t, record, name+operator+quote(string(f.value)))
				}
			}
			return true
		})
	})
}

func TestDigestRulesOut(t *testing.T) {
	for _, test := range []struct {
		block       []Record
		kept, ruled []string
	}{
		{
			[]Record{event(`{"type":"t","room":"K\u00fcche","net":"WİFİ","log":"\u001b[31mre\u001b[0md"}`)},
			[]string{"KÜCHE", "ku\u0308che", "wifi", "red", "17c0ffee", `"seq": 190`, `seq":190`},
			[]string{"kuche", "wife", "iii", "zz", "house", "room=attic", "color!=red"},
		},
		{
			[]Record{event(`{"type":"t","a":{"C":21.0},"l":[1,"3"]}`), event(`{"type":"t","c":"24.7","n":9007199254740993}`)},
			[]string{"c=21", "c=22", "a.c<=21", "c>=24.7", "c!=30", "l>2", "l[1]=3", "n>9007199254740992"},
			[]string{"c<21", "c>24.7", "c > 25", "c=25", "c=20", "l>3", "n>9007199254740993", "room>0", "type>0"},
		},
		{
			[]Record{event(`{"type":"t","c":1}`), event(`{"type":"t","why":"as c  >\u00a030","a":{"b<2":"x"},"at":"2027-01-02"}`)},
			[]string{"c > 30", "a.b<2", "at>2027-01-01"},
			[]string{"c>31", "c=30"},
		},
		{[]Record{entry("[1,2]")}, []string{"value>1"}, []string{"value>2"}},
		{[]Record{entry("\xa1\x61c\xd9\x03\xec\x15")}, []string{"c=21", "1004("}, []string{"c>21", "attic"}},
		{
			[]Record{entry(`{"took":1}`), entry(`took=1500 city="K\u00f6ln"`)},
			[]string{"took>1000", "city=köln"},
			[]string{"level=error", "took>2000", "city>0"},
		},
		{
			[]Record{entry("(n=5), a=1,b=\x1b[1m2 if c>30 d=\"\\u00\x1b[0m37\" e=\"K\\\x1b[0mu00f6ln\""), entry("21.5\n")},
			[]string{"n=5", "a=1,b=2", "b>1", "c>30", "d=7", "e=köln", "value>21"},
			[]string{"n>5", "a>1", "b<2", "d>7", "value>22"},
		},
		{[]Record{entry(`{"` + strings.Repeat("a", maxPathLen) + `":{"c":5}}`)}, []string{"c>4"}, nil},
	} {
		for _, search := range test.kept {
			if rulesOut(t, admin.ScanQuery{Search: search}, test.block...) {
				t.Errorf("%s: %q is ruled out", test.block[0].Text(), search)
			}
		}
		for _, search := range test.ruled {
			if !rulesOut(t, admin.ScanQuery{Search: search}, test.block...) {
				t.Errorf("%s: %q is not ruled out", test.block[0].Text(), search)
			}
		}
	}
}

func TestUnreadableBlockHasNoDigest(t *testing.T) {
	sealer := seal.Sealer{Key: seal.GenerateKey(), Epoch: 1}
	for name, block := range map[string][]Record{
		"encrypted":        {entry("text"), entry(string(sealer.Seal([]byte("text")))), entry("text")},
		"binary":           {entry("text"), entry("\xff\x00"), entry("text")},
		"invalid envelope": {event(`{"type":"t"}`), event(`{"typo":"t"}`), event(`{"type":"t"}`)},
	} {
		if digestOf(block...) != nil {
			t.Errorf("%s: the block has a digest", name)
		}
	}
}

func TestDigestSizeCoversItsMemory(t *testing.T) {
	var block []Record
	for i := range 100 {
		block = append(block, event(fmt.Sprintf(`{"type":%q,"n%d":%s}`, strings.Repeat("t", i), i, bytes.Repeat([]byte("1"), i+1))))
	}
	liveBytes := func() int {
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return int(stats.HeapAlloc)
	}

	digests := make([]*Digest, 50)
	before := liveBytes()
	size := 0
	for i := range digests {
		digests[i] = digestOf(block...)
		size += digests[i].Size()
	}
	if live := liveBytes() - before; live > size {
		t.Errorf("the digests take %d bytes, but report %d", live, size)
	}
	runtime.KeepAlive(digests)
	runtime.KeepAlive(block)
}

func TestSkippingScanIsBounded(t *testing.T) {
	c, err := NewCollector(admin.Stream{}, admin.ScanQuery{Search: "absent"})
	if err != nil {
		t.Fatal(err)
	}
	blocks := Blocks{Size: BlockSize, Digests: make([]*Digest, 5000)}
	d := digestOf(entry("text"))
	for i := range blocks.Digests {
		blocks.Digests[i] = d
	}

	err = blocks.Scan(c, 1, 5000*BlockSize, func(from, _ uint64) error { return fmt.Errorf("read position %d", from) })
	if got := c.Result(); err != nil || got.Last != got.Skipped || got.Last < 1e6 || got.Last > 4e6 {
		t.Errorf("the scan ended at %d and skipped %d positions: %v", got.Last, got.Skipped, err)
	}
}

func TestDigestCountsTypes(t *testing.T) {
	first := event(`{"type":"door"}`)
	d := digestOf(first, event(`{"type":"Door"}`), first)
	newReducer := func(scan admin.ScanQuery) *Reducer {
		r, err := NewReducer(admin.Stream{Kind: admin.KindEvents}, admin.ReduceQuery{Scan: scan, GroupBy: "type"})
		if err != nil {
			t.Fatal(err)
		}
		return r
	}

	r := newReducer(admin.ScanQuery{})
	r.useDigest(d, positionRange{1, 3}, 1, 3)
	if g := r.groups["=door"]; g == nil || g.Count != 3 || g.newest != 3 {
		t.Errorf("two spellings of a type give the group %+v", g)
	}

	r = newReducer(admin.ScanQuery{Since: first.Time.Add(1)})
	if !r.useDigest(d, positionRange{1, 3}, 1, 3) || len(r.groups) > 0 {
		t.Error("the reducer counts a block before its period")
	}
}

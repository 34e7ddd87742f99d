package rules

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/dustin/go-humanize"
)

// maxTalliedValues limits the distinct values that one test counts. They take about 100 kB.
const maxTalliedValues = 500

// valueTally counts the values of a field in bounded memory.
type valueTally struct {
	counts  map[talliedValue]int
	missing int // events without the field
	words   int // distinct values that are not numeric; too high once counts is full

	numbers   int // events with a number, or with its text
	asText    int // events with the text of a number
	low, high float64
}

// talliedValue is a shortened result of plainText.
type talliedValue struct {
	text    string
	quoted  bool
	numeric bool
}

func (t *valueTally) add(v any) {
	if t.counts == nil {
		t.counts = make(map[talliedValue]int)
		t.low, t.high = math.Inf(1), math.Inf(-1)
	}

	n, numeric := numericValue(v)
	key := talliedValue{text: excerpt(plainText(v)), quoted: kindOf(v) == kindText, numeric: numeric}
	t.count(key)

	if numeric {
		t.numbers++
		t.low = min(t.low, n)
		t.high = max(t.high, n)
		if key.quoted {
			t.asText++
		}
	}
}

// count counts a value if there is room. Many readings leave room for a few words such as "unavailable".
func (t *valueTally) count(key talliedValue) {
	isNew := t.counts[key] == 0
	if isNew && !key.numeric {
		t.words++
	}

	isFirstWord := !key.numeric && t.words <= maxAlternatives
	if !isNew || isFirstWord || len(t.counts) < maxTalliedValues {
		t.counts[key]++
	}
}

// withoutNumbers returns a tally of the values that are not numeric.
func (t *valueTally) withoutNumbers() *valueTally {
	counts := maps.Clone(t.counts)
	maps.DeleteFunc(counts, func(key talliedValue, _ int) bool { return key.numeric })
	return &valueTally{counts: counts}
}

// describeRange describes the numbers, of which there must be some.
func (t *valueTally) describeRange() string {
	text := "between " + humanize.Ftoa(t.low) + " and " + humanize.Ftoa(t.high)
	if t.asText == t.numbers {
		return "text " + text
	}
	return text
}

// numericValue returns the value of a number, or of its text.
func numericValue(v any) (n float64, ok bool) {
	switch v := v.(type) {
	case Number:
		return v.Float64(), true
	case string:
		number, ok := parseDecimalText(v)
		return number.Float64(), ok && !number.infinite()
	}
	return 0, false
}

// closest returns the values that share the most trigrams with the wanted values, and then the most
// frequent values. Otherwise the plugs of a house would hide the door that a rule misspells.
func (t *valueTally) closest(wanted List) []ValueCount {
	var trigrams []string
	for _, v := range wanted[:min(len(wanted), maxAlternatives)] {
		text := strings.ToLower(excerpt(plainText(v)))
		for i := range len(text) - 2 {
			trigrams = append(trigrams, text[i:i+3])
		}
	}

	var values []ValueCount
	shared := make(map[string]int)
	for key, events := range t.counts {
		value := key.text
		if key.quoted {
			value = formatValue(value)
		}
		values = append(values, ValueCount{Value: value, Events: events})

		text := strings.ToLower(key.text)
		for _, trigram := range trigrams {
			if strings.Contains(text, trigram) {
				shared[value]++
			}
		}
	}

	slices.SortFunc(values, func(a, b ValueCount) int {
		return cmp.Or(shared[b.Value]-shared[a.Value], b.Events-a.Events, cmp.Compare(a.Value, b.Value))
	})
	return values[:min(len(values), maxAlternatives)]
}

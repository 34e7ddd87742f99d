package rules

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/dustin/go-humanize"
)

// maxTalliedValues limits the distinct values that one test counts. They take about 100 kB.
const maxTalliedValues = 500

// valueTally counts the values of a field in bounded memory.
type valueTally struct {
	counts  map[talliedValue]int
	missing int // events without the field

	numbers   int // events with a number, or with its text
	asText    int // events with the text of a number
	low, high float64
}

// talliedValue is a shortened result of plainText.
type talliedValue struct {
	text   string
	quoted bool
}

func (t *valueTally) add(v any) {
	if t.counts == nil {
		t.counts = make(map[talliedValue]int)
		t.low, t.high = math.Inf(1), math.Inf(-1)
	}

	key := talliedValue{text: excerpt(plainText(v)), quoted: kindOf(v) == kindText}
	if len(t.counts) < maxTalliedValues || t.counts[key] > 0 {
		t.counts[key]++
	}

	if n, ok := numericValue(v); ok {
		t.numbers++
		t.low = min(t.low, n)
		t.high = max(t.high, n)
		if key.quoted {
			t.asText++
		}
	}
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
		if strings.Trim(v, "+-.0123456789") == "" {
			n, err := strconv.ParseFloat(v, 64)
			return n, err == nil
		}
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

package rules

import "slices"

// excludes reports whether no event can pass both a filter and a test of one field. It tries a value
// from each range between the numbers that they name, and each other value that they name.
func excludes(filter, test Filter) bool {
	field := inputsOf(test).onlyField()
	if field == "" || field == "type" {
		return false
	}

	both := outline(All{Of: []Filter{filter, test}})
	return !slices.ContainsFunc(probeValues(both, field), func(value any) bool {
		return isFalse != combine(both, func(part Filter) truth {
			w, ok := simpleTest(part, field)
			if !ok {
				return isUnknown
			}
			return truthOf(w.passes(w.operand(value)))
		})
	})
}

// simpleTest reports whether f tests a field for equality, or against a limit.
func simpleTest(f Filter, field string) (w Where, ok bool) {
	if l, isLimit := limitOf(f); isLimit {
		return l.where(), l.field == field
	}

	w, ok = f.(Where)
	return w, ok && w.Field == field && literals(w) != nil
}

// probeValues returns enough values to reach each result of the simple tests of a field in f.
func probeValues(f Filter, field string) List {
	values := List{"\x00"} // equals no value of a test
	var numbers []float64
	combine(f, func(part Filter) truth {
		if w, ok := simpleTest(part, field); ok {
			values = append(values, w.Value)
			values = append(values, literals(w)...)
		}
		return isUnknown
	})
	for _, value := range values {
		if n, isNumber := value.(Number); isNumber {
			numbers = append(numbers, n.Float64())
		}
	}

	slices.Sort(numbers)
	for i, n := range numbers {
		between := (n + numbers[max(0, i-1)]) / 2
		for _, value := range []float64{between, n - 1, n + 1} {
			values = append(values, Number{isFloat: true, float: value})
		}
	}
	return values
}

package rules

import (
	"maps"
	"slices"
	"strconv"
	"strings"
)

// checkWorkerParams warns about expressions in the parameters of a worker, which the relay
// does not evaluate.
func (p node) checkWorkerParams() {
	for _, template := range p.templates() {
		template.warn("unevaluated", "a worker gets {{ }} as written; let it read the values from events and run in its claim")
	}
}

// templates returns the strings in p that open an expression, at any depth.
func (p node) templates() (found []node) {
	switch v := p.value.(type) {
	case string:
		if strings.Contains(v, ExpressionStart) {
			found = append(found, p)
		}
	case List:
		for i, element := range v {
			found = append(found, p.child(strconv.Itoa(i), element, true).templates()...)
		}
	case Object:
		for _, name := range slices.Sorted(maps.Keys(v)) {
			found = append(found, p.child(excerpt(name), v[name], true).templates()...)
		}
	}
	return found
}

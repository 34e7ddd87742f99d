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
	switch v := p.value.(type) {
	case string:
		if strings.Contains(v, "{{") {
			p.warn("unevaluated", "a worker gets {{ }} as written; let it read the values from events and run in its claim")
		}
	case List:
		for i, element := range v {
			p.child(strconv.Itoa(i), element, true).checkWorkerParams()
		}
	case Object:
		for _, name := range slices.Sorted(maps.Keys(v)) {
			p.child(excerpt(name), v[name], true).checkWorkerParams()
		}
	}
}

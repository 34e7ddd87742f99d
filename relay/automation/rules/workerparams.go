package rules

import "strings"

// checkWorkerParams warns about expressions in the parameters of a worker, which the relay
// does not evaluate.
func (p node) checkWorkerParams() {
	for _, template := range p.templates() {
		template.warn("unevaluated", "a worker gets {{ }} as written; let it read the values from events and run in its claim")
	}
}

// templates returns the strings in p that open an expression, at any depth.
func (p node) templates() (found []node) {
	p.visitScalars(func(scalar node) {
		if text, _ := scalar.value.(string); strings.Contains(text, ExpressionStart) {
			found = append(found, scalar)
		}
	})
	return found
}

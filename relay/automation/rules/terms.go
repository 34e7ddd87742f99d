package rules

// Terms selects the words in which warnings and summaries name the parts of a rule.
type Terms bool

// The readers of a rule.
const (
	FileTerms Terms = false // the members of a rule file
	FormTerms Terms = true  // the fields of the window's form
)

func (t Terms) pick(file, form string) string {
	if t == FormTerms {
		return form
	}
	return file
}

// part names the test partIs or partUntil.
func (t Terms) part(part string) string {
	if part == partIs {
		return t.pick(`"is"`, "the start")
	}
	return t.pick(`"until"`, "the end")
}

package eventhttp

import (
	"math"

	"hearth/relay/automation"
	"hearth/relay/httpkit"
)

// paramData selects whether opaque entries include their data.
const paramData = "data"

// query adds the parameter types and the error format of reflexr.v1.
type query struct{ httpkit.Query }

func parseQuery(raw string, known ...string) query { return query{httpkit.ParseQuery(raw, known...)} }

// rejection returns a *automation.Rejection that lists all errors, or nil.
func (q *query) rejection() error {
	if len(q.Errors) == 0 {
		return nil
	}
	fields := make([]automation.FieldError, len(q.Errors))
	for i, e := range q.Errors {
		fields[i] = automation.FieldError{Loc: []string{"query"}, Msg: e.Message, Type: e.Kind}
		if e.Name != "" {
			fields[i].Loc = append(fields[i].Loc, e.Name)
		}
	}
	return invalid(fields[0].Error(), fields...) // only one error fits in a close frame
}

// count returns a number of events, or nil if the parameter is absent.
func (q *query) count(name string) *int {
	if !q.Values.Has(name) {
		return nil
	}
	return new(int(q.Uint(name, 0, 0, automation.MaxLimit)))
}

// pagination returns the parameters of a list sorted newest first; 0 means absent.
func (q *query) pagination(maxLimit uint64) (before uint64, limit int) {
	return q.Uint(paramBefore, 0, 1, math.MaxInt64), int(q.Uint(paramLimit, 0, 1, maxLimit))
}

// text returns an optional parameter that must not be empty if present.
func (q *query) text(name string) string {
	text, ok := q.One(name)
	if ok && text == "" {
		q.Fail(name, "string_too_short", "must not be empty; omit it to match all")
	}
	return text
}

// flag reports whether a parameter with a single valid value is present.
func (q *query) flag(name, valid string) bool {
	text, ok := q.One(name)
	if ok && text != valid {
		q.Fail(name, "value_error", "must be %s, got %.40q", valid, text)
	}
	return ok
}

func (q *query) withoutData() bool { return q.flag(paramData, "none") }

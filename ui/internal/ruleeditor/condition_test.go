package ruleeditor

import (
	"encoding/json/jsontext"
	"testing"
)

// "ne" would not match a job's report without a status.
func TestNegatedConditionStaysNegated(t *testing.T) {
	const filter = `{"kind":"not","filter":{"kind":"where","field":"data.status","op":"eq","value":"fail"}}`
	c, ok := parseFilterCondition(jsontext.Value(filter))
	if !ok {
		t.Fatal("the form cannot show the condition")
	}
	if got := c.marshal(); c.op != opNotEqual || string(got) != filter {
		t.Errorf("got %s with the operator %q, want %s", got, c.op, filter)
	}
}

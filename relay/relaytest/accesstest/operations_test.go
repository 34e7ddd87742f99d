package accesstest

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/relay/automation/eventhttp"
)

// Every route of reflexr.v1 has an operation in the OpenAPI document, and every operation has a route.
func TestOperationsAreRoutes(t *testing.T) {
	const prefix = " /reflex/v1"
	var served []string
	for _, route := range declaredRoutes(t) {
		if strings.Contains(route, prefix) {
			served = append(served, strings.Replace(route, prefix, " ", 1))
		}
	}

	var described []string
	ids := make(map[string]bool)
	for _, o := range eventhttp.Operations() {
		described = append(described, o.Method+" "+o.Path)
		if ids[o.ID] {
			t.Errorf("two operations have the id %s", o.ID)
		}
		ids[o.ID] = true
		var named []string
		for _, p := range o.Parameters {
			if p.Path {
				named = append(named, "{"+p.Name+"}")
			}
		}
		inPath := slices.DeleteFunc(strings.Split(o.Path, "/"), func(segment string) bool { return !strings.HasPrefix(segment, "{") })
		if diff := cmp.Diff(inPath, named, cmp.Transformer("", slices.Clone[[]string])); len(inPath)+len(named) > 0 && diff != "" {
			t.Errorf("%s %s: the path's parameters (-path +described)\n%s", o.Method, o.Path, diff)
		}
	}
	slices.Sort(served)
	slices.Sort(described)
	if diff := cmp.Diff(served, described); diff != "" {
		t.Errorf("(-served +described)\n%s", diff)
	}
}

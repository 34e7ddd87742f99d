package adminhttp

import (
	"crypto/sha256"
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	"hearth/relay/admin"
)

// routeHashes holds the hash of the declared routes for each revision. Add a line, and change none.
var routeHashes = map[int]string{
	1: "813f8f70f0f3966a",
	2: "3ec63597338b2a2a",
	3: "a9102675df9b3afe",
	4: "25b454be2dcece96",
	5: "6441f7184ebae1b5",
}

func TestRevisionFollowsRoutes(t *testing.T) {
	var lines []string
	for _, e := range admin.Endpoints() {
		lines = append(lines, fmt.Sprintln(e.Pattern, e.Params, wireShape(e.Request, nil), wireShape(e.Response, nil)))
	}
	slices.Sort(lines)

	hash := fmt.Sprintf("%.8x", sha256.Sum256([]byte(strings.Join(lines, ""))))
	if hash != routeHashes[Revision] {
		t.Errorf("the owner's routes have changed: raise Revision, and add its hash %q to routeHashes", hash)
	}
}

// wireShape describes the JSON of a type. It omits the names of types, and of fields with a JSON name.
func wireShape(t reflect.Type, outer []reflect.Type) string {
	pointer := reflect.PointerTo(t)
	switch {
	case slices.Contains(outer, t):
		return "recursive"
	case pointer.Implements(reflect.TypeFor[encoding.TextMarshaler]()):
		return "text"
	}

	outer = append(outer, t)
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array:
		return t.Kind().String() + " " + wireShape(t.Elem(), outer)
	case reflect.Map:
		return "map " + wireShape(t.Key(), outer) + " " + wireShape(t.Elem(), outer)
	case reflect.Struct:
		var fields []string
		for f := range t.Fields() {
			tag := f.Tag.Get("json")
			if tag == "-" || !f.IsExported() && !f.Anonymous {
				continue
			}
			if named := tag != "" && tag[0] != ','; !named && !f.Anonymous {
				tag = f.Name + tag
			}
			fields = append(fields, tag+" "+wireShape(f.Type, outer))
		}
		slices.Sort(fields)
		return "{" + strings.Join(fields, "; ") + "}"
	}
	return t.Kind().String()
}

func TestOnlyStableRoutesServeOtherRevisions(t *testing.T) {
	patterns := []string{"GET /overview", "GET /changes", "GET /unknown"}
	for _, e := range admin.Endpoints() {
		patterns = append(patterns, e.Pattern)
	}
	for _, stable := range stableRoutes {
		if !slices.Contains(patterns, stable) {
			t.Errorf("the stable route %s does not exist", stable)
		}
	}

	for _, pattern := range patterns {
		method, path, _ := strings.Cut(pattern, " /")
		for _, query := range []string{"", "?revision=", "?revision=" + strconv.Itoa(Revision+1)} {
			_, err := checkRevision(httptest.NewRecorder(), httptest.NewRequestWithContext(t.Context(), method, Prefix+path+query, nil))
			refused := err != nil && refusalOf(err).Status == http.StatusConflict
			if refused == slices.Contains(stableRoutes, pattern) {
				t.Errorf("%s%s: got %v", pattern, query, err)
			}
		}
	}
}

func TestClientNamesBothVersions(t *testing.T) {
	const restart, same = "; restart the relay", "; run the same version"
	for name, c := range map[string]struct {
		revision, version string
		status            int
		local             bool
		want              string
	}{
		"service":       {"", "v0.11.0", http.StatusBadRequest, true, "runs Hearth v0.11.0 and this program is dev" + restart},
		"missing route": {"", "v0.11.0", http.StatusNotFound, false, "runs Hearth v0.11.0 and this program is dev" + same},
		"newer service": {strconv.Itoa(Revision + 1), "v9", http.StatusConflict, true, "runs Hearth v9 and this program is dev" + same},
		"same name":     {"", "dev", http.StatusBadRequest, false, "different builds of Hearth dev" + same},
		"invalid name":  {"", "\x1b[2J", http.StatusBadRequest, false, "runs Hearth 0.11 or earlier and"},
	} {
		relay := httptest.NewTestServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set(revisionHeader, c.revision)
			if r.URL.RequestURI() == Prefix+"overview" {
				json.NewEncoder(w).Encode(map[string]string{"version": c.version})
				return
			}
			w.WriteHeader(c.status)
			io.WriteString(w, `{"code":"not_found"}`)
		}))
		client := clientOf(relay)
		client.Local = c.local

		_, err := client.Stream(t.Context(), admin.StreamRef{Name: "notes"})
		mismatch, ok := errors.AsType[*admin.MismatchError](err)
		if !ok || !strings.Contains(mismatch.Error(), c.want) || errors.Is(err, admin.ErrNotFound) {
			t.Errorf("%s: got %v, want %q", name, err, c.want)
		}
	}
}

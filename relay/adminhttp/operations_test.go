package adminhttp_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"hearth/relay/admin"
	"hearth/relay/adminhttp"
)

// recorder records the operations of package admin. It responds with
// sample values, or with err.
type recorder struct {
	calls []string
	err   error
}

func (r *recorder) Call(_ context.Context, pattern string, request, response any) error {
	data, err := json.Marshal(request)
	r.calls = append(r.calls, pattern+" "+string(data))
	fillSample(reflect.ValueOf(response).Elem(), new(int))
	return errors.Join(err, r.err)
}

// fillSample gives each string and number in v a value of its own.
func fillSample(v reflect.Value, n *int) {
	*n++
	switch {
	case !v.CanSet():
	case v.Kind() == reflect.String:
		v.SetString(fmt.Sprintf("a&b=ü %d", *n))
	case v.Kind() == reflect.Bool:
		v.SetBool(true)
	case v.CanInt():
		v.SetInt(int64(*n))
	case v.CanUint():
		v.SetUint(uint64(*n))
	case v.Kind() == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fillSample(v.Elem(), n)
	case v.Kind() == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fillSample(v.Index(0), n)
	case v.Kind() == reflect.Struct:
		for _, field := range v.Fields() {
			fillSample(field, n)
		}
	}
}

// serveRecorder returns a client whose declared operations reach r.
func serveRecorder(t *testing.T, r *recorder) *adminhttp.Client {
	t.Helper()
	type undeclared struct{ admin.Owner } // one level deeper, so that admin.Client's methods win
	return serveFake(t, struct {
		admin.Client
		undeclared
	}{Client: admin.NewClient(r)})
}

// Each declared operation reaches the method of its name with the same arguments, and
// returns that method's result.
func TestOperationsRoundTrip(t *testing.T) {
	methods := reflect.TypeFor[admin.Client]()
	if got, want := len(admin.Endpoints()), methods.NumMethod(); got != want {
		t.Errorf("%d endpoints for %d client methods", got, want)
	}
	patterns := make(map[string]bool)
	for _, e := range admin.Endpoints() {
		if patterns[e.Pattern] {
			t.Errorf("%s is declared twice", e.Pattern)
		}
		patterns[e.Pattern] = true
	}

	for method := range methods.Methods() {
		call := func(o any) string {
			f := reflect.ValueOf(o).MethodByName(method.Name)
			args := []reflect.Value{reflect.ValueOf(t.Context())}
			for i, n := 1, 0; i < f.Type().NumIn(); i++ {
				args = append(args, reflect.New(f.Type().In(i)).Elem())
				fillSample(args[i], &n)
			}
			results := f.Call(args)
			if err := results[len(results)-1].Interface(); err != nil {
				t.Errorf("%s: %v", method.Name, err)
			}
			data, _ := json.Marshal(results[0].Interface())
			return string(data)
		}

		var direct, served recorder
		remote := serveRecorder(t, &served)
		want := call(admin.NewClient(&direct))
		if got := call(remote); got != want {
			t.Errorf("%s returned %s, want %s", method.Name, got, want)
		}
		if !reflect.DeepEqual(served.calls, direct.calls) {
			t.Errorf("%s arrived as %q, want %q", method.Name, served.calls, direct.calls)
		}
	}
}

func TestOperationRefusals(t *testing.T) {
	failed := errors.New("failed")
	invalid := &admin.TextError{Mistakes: []admin.Mistake{{Line: 2, Reason: "wrong"}}}
	named := func(size int) map[string]string { return map[string]string{"name": strings.Repeat("x", size)} }
	for _, test := range []struct {
		route   string
		request any
		err     error
		want    string
	}{
		{"GET /keys", nil, failed, "500 internal"},
		{"GET /keys", named(1), nil, "400 bad_request"},
		{"GET /pairing", nil, admin.ErrNotFound, "404 not_found"},
		{"GET /check", nil, admin.ErrCursor, "400 bad_request"},
		{"POST /change", nil, failed, "409 change_refused"},
		{"POST /keys", nil, failed, "409 change_refused"},
		{"POST /keys", map[string]int{"unknown": 1}, nil, "400 bad_request"},
		{"POST /keys", named(4 << 10), nil, "413 too_large"},
		{"POST /keys/revoke", nil, admin.ErrNotFound, "404 not_found"},
		{"POST /hooks/delete", nil, failed, "409 change_refused"},
		{"POST /pairing", nil, failed, "409 pairing_refused"},
		{"POST /publish", named(64 << 10), failed, "409 change_refused"},
		{"POST /channels/test", nil, failed, "409 declined"},
		{"POST /channels/test", named(64 << 10), nil, "413 too_large"},
	} {
		err := serveRecorder(t, &recorder{err: test.err}).Call(t.Context(), test.route, test.request, new(any))
		refusal, ok := errors.AsType[*adminhttp.Refusal](err)
		if !ok || fmt.Sprint(refusal.Status, " ", refusal.Code) != test.want {
			t.Errorf("%s failing with %v: got %#v, want %s", test.route, test.err, err, test.want)
		}
	}

	_, err := serveRecorder(t, &recorder{err: invalid}).BlockedAddresses(t.Context(), "")
	if !reflect.DeepEqual(err, invalid) {
		t.Errorf("invalid rule: got %#v, want %#v", err, invalid)
	}
}

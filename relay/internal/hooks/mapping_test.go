package hooks

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/go-json-experiment/json/jsontext"

	"hearth/relay/console"
	"hearth/relay/reflex"
	"hearth/relay/store"
)

const (
	asJSON      = "Content-Type: application/json"
	asForm      = "Content-Type: " + formType
	asText      = "Content-Type: text/plain"
	asBatch     = "Content-Type: application/cloudevents-batch+json"
	asMultipart = "Content-Type: multipart/form-data; boundary=b"
	part        = "--b\r\nContent-Disposition: form-data; name="
)

var testSpec = console.HookSpec{Type: "t", TypeField: "k.0.name", TypeHeader: "x-kind", IDField: "n", IDHeader: "x-id"}

// mappings lists requests with their events, each followed by its ID, or with their error.
var mappings = []struct{ name, headers, query, body, want, wantErr string }{
	{name: "empty", want: `{"type":"t","data":null}`},
	{name: "blank JSON", headers: asJSON, body: "\r\n", want: `{"type":"t","data":null}`},
	{name: "spelling", headers: asJSON, body: `{"z": 1.0, "type": 9007199254740993, "a": [1E400, "\u00e4<"]}`, want: `{"type":"t","data":{"z":1.0,"type":9007199254740993,"a":[1E400,"\u00e4<"]}}`},
	{name: "scalar", headers: asJSON, body: `21.50`, want: `{"type":"t","data":21.50}`},
	{name: "number as text", headers: asText, body: `21.50`, want: `{"type":"t","data":"21.50"}`},
	{name: "JSON as text", headers: asText, body: ` [1]`, want: `{"type":"t","data":[1]}`},
	{name: "bracket in text", body: `[ok] done`, want: `{"type":"t","data":"[ok] done"}`},
	{name: "extra members", headers: asJSON, body: `1,"title":"x"`, wantErr: "invalid JSON at byte 1"},
	{name: "duplicate member", headers: asJSON, body: `{"a":1,"a":2}`, wantErr: "duplicate"},
	{name: "deep", body: strings.Repeat("[", 64) + strings.Repeat("]", 64), wantErr: "nesting exceeds 64"},

	{name: "BOM", headers: asJSON, body: "\ufeff[1]", want: `{"type":"t","data":[1]}`},
	{name: "UTF-16", headers: asForm, body: "\xff\xfe[\x001\x00]\x00", want: `{"type":"t","data":[1]}`},
	{name: "charset", headers: asText + "; charset=windows-1251", body: "\xe4\xe0", want: `{"type":"t","data":"да"}`},
	{name: "unknown charset", headers: asText + "; charset=x", body: "\xe4", want: `{"type":"t","data":"5A==","encoding":"base64","content_type":"text/plain"}`},
	{name: "binary", headers: "Content-Type: image/jpeg", body: "\xff\xd8\xff", want: `{"type":"t","data":"/9j/","encoding":"base64","content_type":"image/jpeg"}`},

	{name: "form", headers: asForm, body: "z=007&a=x+y&z=%C3%A4&flag", want: `{"type":"t","data":{"z":["007","ä"],"a":"x y","flag":""}}`},
	{name: "form from echo", headers: asForm, body: "t=21.5\r\n", want: `{"type":"t","data":{"t":"21.5"}}`},
	{name: "sentence as form", headers: asForm, body: "exit code=1 & 1+1", want: `{"type":"t","data":"exit code=1 & 1+1"}`},
	{name: "unencoded query", query: "hum=45%&a=1;2&r=K%FCche", want: `{"type":"t","data":{"hum":"45%","a":"1;2","r":"Küche"}}`},
	{name: "query and body", query: "n=5", body: "x", want: `{"type":"t","data":"x","query":{"n":"5"}}5`},
	{name: "many fields", query: strings.Repeat("a&", maxFields+1), wantErr: "more than 10000 fields"},
	{
		name: "multipart", headers: asMultipart,
		body: part + "a\r\n\r\n1\r\n" + part + "j\r\n" + asJSON + "\r\n\r\n[1]\r\n" + part + "f; filename=x.bin\r\n\r\n\x00\r\n--b--",
		want: `{"type":"t","data":{"a":"1","j":[1],"f":{"filename":"x.bin","data":"AA==","encoding":"base64"}}}`,
	},
	{name: "truncated multipart", headers: asMultipart, body: part + "a\r\n\r\n1", wantErr: "invalid multipart form"},
	{name: "wrong boundary", headers: asMultipart, body: "a=1", wantErr: "invalid multipart form"},

	{name: "fields", headers: "X-Kind: h", body: `{"k":[{"name":"a b"}],"n":1.0}`, want: `{"type":"a b","data":{"k":[{"name":"a b"}],"n":1.0}}1.0`},
	{name: "headers", headers: "X-Kind: h\nX-Id: i", body: `{"k":3,"n":null}`, want: `{"type":"h","data":{"k":3,"n":null}}i`},
	{name: "precedence", headers: "X-Kind: h\nX-GitHub-Event: push", want: `{"type":"push","data":null}`},
	{name: "reserved type", headers: "X-Kind: tick", want: `{"type":"hook.tick","data":null}`},
	{name: "invalid type", headers: "X-Kind: a\tb" + strings.Repeat("ä", 99), want: `{"type":"a b` + strings.Repeat("ä", 62) + `","data":null}`},
	{name: "invalid ID", headers: "X-Id: \xff", want: fmt.Sprintf(`{"type":"t","data":null}sha256:%x`, sha256.Sum256([]byte{0xff}))},

	{name: "empty batch", headers: asBatch, body: `[]`},
	{name: "base64 CloudEvent", headers: asBatch, body: `[{"type":"a","data":null,"data_base64":"AA=="}]`, want: `{"type":"a","data":"AA==","encoding":"base64","cloudevent":{"type":"a"}}`},
	{name: "bad batch", headers: asBatch, body: `[{"type":"a"},7]`, wantErr: "at index 1"},
	{name: "long batch", headers: asBatch, body: "[" + strings.Repeat(`{"type":"a"},`, maxBatch) + `{"type":"a"}]`, wantErr: "more than 1000 events"},
}

func parseHeaders(lines string) http.Header {
	h := http.Header{}
	for line := range strings.SplitSeq(lines, "\n") {
		if name, value, ok := strings.Cut(line, ": "); ok {
			h.Add(name, value)
		}
	}
	return h
}

func TestMapRequest(t *testing.T) {
	for _, c := range mappings {
		t.Run(c.name, func(t *testing.T) {
			events, err := mapRequest(&testSpec, parseHeaders(c.headers), c.query, []byte(c.body))
			var got []byte
			for _, e := range events {
				got = append(append(got, e.Event.JSON...), e.ID...)
			}
			if string(got) != c.want || (err != nil) != (c.wantErr != "") || !strings.Contains(fmt.Sprint(err), c.wantErr) {
				t.Errorf("got %s, %v\nwant %s%s", got, err, c.want, c.wantErr)
			}
		})
	}
}

// Every request yields valid events or a validation error, and JSON loses only white space.
func FuzzMapRequest(f *testing.F) {
	for _, c := range mappings {
		if len(c.query)+len(c.body) < 1000 {
			f.Add(c.headers, c.query, []byte(c.body))
		}
	}
	f.Fuzz(func(t *testing.T, headers, query string, body []byte) {
		sent := jsontext.Value(bytes.Clone(body))
		events, err := mapRequest(&testSpec, parseHeaders(headers), query, body)
		if err != nil && reflex.Reject(err).Type != reflex.ValidationFailed {
			t.Fatal(err)
		}
		for _, e := range events {
			if !jsontext.Value(e.Event.JSON).IsValid() || reflex.IsReservedType(e.Event.Type) || e.ID != "" && !store.ValidID(e.ID) {
				t.Fatalf("invalid event %s with ID %q", e.Event.JSON, e.ID)
			}
			if headers == asJSON && sent.IsValid() && sent.Compact() == nil && !bytes.Contains(e.Event.JSON, append([]byte(`"data":`), sent...)) {
				t.Fatalf("%s became %s", sent, e.Event.JSON)
			}
		}
	})
}

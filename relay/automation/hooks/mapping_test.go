package hooks

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"hearth/relay/admin"
	"hearth/relay/automation"
	"hearth/relay/store"
)

const (
	asJSON      = "Content-Type: application/json"
	asForm      = "Content-Type: " + formType
	asGitHub    = asForm + "\nX-GitHub-Event: push"
	asText      = "Content-Type: text/plain"
	asBatch     = "Content-Type: application/cloudevents-batch+json"
	asMultipart = "Content-Type: multipart/form-data; boundary=b"
	part        = "--b\r\nContent-Disposition: form-data; name="
)

var tooDeep = strings.Repeat("[", 64) + strings.Repeat("]", 64)

// beyondParser has more levels than the JSON parser reads.
var beyondParser = strings.Repeat("[", 10_001) + strings.Repeat("]", 10_001)

func toBase64(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }

var testSpec = admin.HookSpec{Type: "t", TypeField: "k.0.name", TypeHeader: "x-kind", IDField: "n", IDHeader: "x-id"}

// mappings lists requests with their events, each followed by its ID, or with their error.
var mappings = []struct{ name, path, headers, query, body, want, wantErr string }{
	{name: "empty", want: `{"type":"t","data":null}`},
	{name: "blank JSON", headers: asJSON, body: "\r\n", want: `{"type":"t","data":null}`},
	{name: "spelling", headers: asJSON, body: `{"z": 1.0, "type": 9007199254740993, "a": [1E400, "\u00e4<"]}`, want: `{"type":"t","data":{"z":1.0,"type":9007199254740993,"a":[1E400,"\u00e4<"]}}`},
	{name: "scalar", headers: asJSON, body: `21.50`, want: `{"type":"t","data":21.50}`},
	{name: "number as text", headers: asText, body: `21.50`, want: `{"type":"t","data":"21.50"}`},
	{name: "JSON as text", headers: asText, body: ` [1]`, want: `{"type":"t","data":[1]}`},
	{name: "bracket in text", body: `[ok] done`, want: `{"type":"t","data":"[ok] done"}`},
	{name: "extra members", headers: asJSON, body: `1,"title":"x"`, want: `{"type":"t","data":"1,\"title\":\"x\"","invalid_json":true}`},
	{name: "deep", body: tooDeep, wantErr: "nesting exceeds 63"},
	{name: "deep JSON", headers: asJSON, body: tooDeep, wantErr: "nesting exceeds 63"},
	{name: "deep part", headers: asMultipart, body: part + "j\r\n" + asJSON + "\r\n\r\n" + tooDeep + "\r\n--b--", wantErr: "nesting exceeds 63"},
	{name: "deepest text", body: beyondParser, wantErr: "nesting exceeds 63"},
	{name: "deepest JSON", headers: asJSON, body: beyondParser, wantErr: "nesting exceeds 63"},
	{name: "deepest after NaN", headers: asJSON, body: "[nan," + beyondParser + "]", wantErr: "nesting exceeds 63"},
	{name: "deep duplicate", headers: asJSON, body: `{"a":1,"a":` + tooDeep + "}", wantErr: "nesting exceeds 63"},
	{name: "deepest batch", headers: asBatch, body: beyondParser, wantErr: "nesting exceeds 63"},
	{name: "deepest part", headers: asMultipart, body: part + "j\r\n" + asJSON + "\r\n\r\n" + beyondParser + "\r\n--b--", wantErr: "nesting exceeds 63"},

	{name: "NaN", headers: asJSON, body: `{"attic":nan,"freezer":-4}`, want: `{"type":"t","data":{"attic":null,"freezer":-4},"body":"{\"attic\":nan,\"freezer\":-4}"}`},
	{name: "infinities", headers: asJSON, body: `[NaN,-inf, +Infinity,"\" nan"]`, want: `{"type":"t","data":[null,null,null,"\" nan"],"body":"[NaN,-inf, +Infinity,\"\\\" nan\"]"}`},
	{name: "line break", headers: asJSON, body: "[\"a\nb\",\n1]", want: `{"type":"t","data":["a\u000ab",1],"body":"[\"a\nb\",\n1]"}`},
	{name: "duplicate", headers: asJSON, body: `{"n":1,"b":[{},[]],"n":2.0}`, want: `{"type":"t","data":{"n":2.0,"b":[{},[]]},"body":"{\"n\":1,\"b\":[{},[]],\"n\":2.0}"}2.0`},
	{name: "nested duplicate", headers: asJSON, body: `[{"a":1,"\u0061":inf}]`, want: `{"type":"t","data":[{"a":null}],"body":"[{\"a\":1,\"\\u0061\":inf}]"}`},
	{name: "text as JSON", headers: asJSON, body: `Backup failed`, want: `{"type":"t","data":"Backup failed","invalid_json":true}`},
	{name: "word as JSON", headers: asJSON, body: `[info]`, want: `{"type":"t","data":"[info]","invalid_json":true}`},
	{name: "bytes as JSON", headers: asJSON, body: "\x00", want: `{"type":"t","data":"AA==","encoding":"base64","content_type":"application/json","invalid_json":true}`},
	{name: "NaN as text", headers: asForm, body: `[nan]`, want: `{"type":"t","data":"[nan]","payload":[null]}`},
	{name: "truncated batch", headers: asBatch, body: `[{`, want: `{"type":"t","data":"[{","invalid_json":true}`},

	{name: "start", path: "start", query: "n=5", want: `{"type":"t.start","data":{"n":"5"}}5.start`},
	{name: "log", path: "log/", body: "x", want: `{"type":"t.log","data":"x"}`},
	{name: "fail", path: "/fail", headers: "X-Kind: h", want: `{"type":"h.fail","data":null}`},
	{name: "success", path: "0", query: "n=5", want: `{"type":"t","exit_status":0,"data":{"n":"5"}}5`},
	{name: "exit status", path: "0255", want: `{"type":"t.fail","exit_status":255,"data":null}`},
	{name: "long type", path: "fail", headers: "X-Kind: " + strings.Repeat("a", 128), want: `{"type":"` + strings.Repeat("a", 123) + `.fail","data":null}`},
	{name: "large status", path: "256", wantErr: "use /start, /fail"},
	{name: "negative status", path: "-0", wantErr: "use /start, /fail"},
	{name: "two signals", path: "0/fail", wantErr: "use /start, /fail"},

	{name: "BOM", headers: asJSON, body: "\ufeff[1]", want: `{"type":"t","data":[1]}`},
	{name: "UTF-16", headers: asForm, body: "\xff\xfe[\x001\x00]\x00", want: `{"type":"t","data":[1]}`},
	{name: "charset", headers: asText + "; charset=windows-1251", body: "\xe4\xe0", want: `{"type":"t","data":"да"}`},
	{name: "unknown charset", headers: asText + "; charset=x", body: "\xe4", want: `{"type":"t","data":"5A==","encoding":"base64","content_type":"text/plain"}`},
	{name: "binary", headers: "Content-Type: image/jpeg", body: "\xff\xd8\xff", want: `{"type":"t","data":"/9j/","encoding":"base64","content_type":"image/jpeg"}`},
	{name: "binary as form", headers: asForm, body: "\xff\xd8\x10", want: `{"type":"t","data":"/9gQ","encoding":"base64","content_type":"` + formType + `"}`},
	{name: "binary like UTF-16", headers: asText, body: "\xff\xfea", want: `{"type":"t","data":"//5h","encoding":"base64","content_type":"text/plain"}`},
	{name: "unlabelled mark", body: "\xff\xfeab", want: `{"type":"t","data":"//5hYg==","encoding":"base64"}`},
	{name: "mark before charset", headers: asText + "; charset=windows-1251", body: "\ufeffä", want: `{"type":"t","data":"ä"}`},
	{name: "sent replacement", headers: asText, body: "\ufffd", want: `{"type":"t","data":"�"}`},
	{name: "invalid text", headers: asText, body: "\xcf\xee!", want: `{"type":"t","data":"��!","body_base64":"z+4h"}`},
	{name: "invalid in JSON", headers: asJSON + "; charset=utf-8", body: "[\"\xcf\",1]", want: `{"type":"t","data":["�",1],"body_base64":"WyLPIiwxXQ=="}`},
	{name: "invalid in form", headers: asForm, body: "a=%CF&b=1", want: `{"type":"t","data":{"a":"�","b":"1"},"body_base64":"YT0lQ0YmYj0x","body":"a=%CF&b=1"}`},
	{name: "charset of form", headers: asForm + "; charset=windows-1251", body: "a=%E4\xe0", want: `{"type":"t","data":{"a":"да"},"body":"a=%E4а"}`},
	{name: "UTF-16 form", headers: asForm, body: "\xff\xfea\x00=\x00\xe4\x00", want: `{"type":"t","data":{"a":"ä"},"body":"a=ä"}`},
	{
		name: "invalid in long text", headers: asText, body: strings.Repeat("\xcf", maxBody),
		want: `{"type":"t","data":"` + toBase64(strings.Repeat("\xcf", maxBody)) + `","encoding":"base64","content_type":"text/plain"}`,
	},
	{
		name: "invalid in batch", headers: asBatch, body: "[{\"type\":\"a\",\"data\":\"\xcf\"}]",
		want: `{"type":"a","data":"�","cloudevent":{"type":"a"},"body_base64":"` + toBase64("[{\"type\":\"a\",\"data\":\"\xcf\"}]") + `"}`,
	},
	{
		name: "invalid in part", headers: asMultipart, body: part + "a\r\n" + asText + "\r\n\r\n\xcf\r\n--b--",
		want: `{"type":"t","data":{"a":{"data":"zw==","encoding":"base64","content_type":"text/plain"}}}`,
	},

	{name: "JSON in form", headers: asForm, body: "a=[1]&data=[2]", want: `{"type":"t","data":{"a":"[1]","data":"[2]"},"body":"a=[1]&data=[2]","payload":[2]}`},
	{name: "JSON in query", query: "a=[ok]&b=7&c=[nan]", want: `{"type":"t","data":{"a":"[ok]","b":"7","c":"[nan]"},"payload":[null]}`},
	{name: "JSON in part", headers: asMultipart, body: part + "data\r\n\r\n{\"a\":1}\r\n--b--", want: `{"type":"t","data":{"data":"{\"a\":1}"},"payload":{"a":1}}`},
	{name: "deep JSON in form", headers: asForm, body: "a=" + tooDeep, want: `{"type":"t","data":{"a":"` + tooDeep + `"},"body":"a=` + tooDeep + `"}`},

	{name: "form", headers: asForm, body: "z=007&a=x+y&z=%C3%A4&flag", want: `{"type":"t","data":{"z":["007","ä"],"a":"x y","flag":""},"body":"z=007&a=x+y&z=%C3%A4&flag"}`},
	{name: "form from echo", headers: asForm, body: "t=21.5\r\n", want: `{"type":"t","data":{"t":"21.5"},"body":"t=21.5\r\n"}`},
	{name: "text like a form", headers: asForm, body: "rc=1 backup failed", want: `{"type":"t","data":{"rc":"1 backup failed"},"body":"rc=1 backup failed"}`},
	{name: "GitHub form", headers: asGitHub, body: "payload=%7B%22a%22%3A+1%7D", want: `{"type":"push","data":{"payload":"{\"a\": 1}"},"payload":{"a":1}}`},
	{name: "deep GitHub form", headers: asGitHub, body: "payload=" + tooDeep, want: `{"type":"push","data":{"payload":"` + tooDeep + `"}}`},
	{name: "largest form", headers: asForm, body: "a=" + strings.Repeat("b", maxBody-2), want: `{"type":"t","data":{"a":"` + strings.Repeat("b", maxBody-2) + `"}}`},
	{name: "sentence as form", headers: asForm, body: "exit code=1 & 1+1", want: `{"type":"t","data":"exit code=1 & 1+1"}`},
	{name: "unencoded query", query: "hum=45%&a=1;2&r=K%FCche", want: `{"type":"t","data":{"hum":"45%","a":"1;2","r":"K�che"},"body_base64":"aHVtPTQ1JSZhPTE7MiZyPUslRkNjaGU="}`},
	{name: "query and body", query: "n=5", body: "x", want: `{"type":"t","data":"x","query":{"n":"5"}}5`},
	{name: "invalid in query with body", query: "r=K%FCche", body: "x", want: `{"type":"t","data":"x","query":{"r":"K�che"},"query_base64":"` + toBase64("r=K%FCche") + `"}`},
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

func mapTestRequest(path, headers, query string, body []byte) ([]automation.NewEvent, error) {
	signal, err := parseSignal(path)
	if err != nil {
		return nil, err
	}
	return mapRequest(&testSpec, &request{signal: signal, header: parseHeaders(headers), query: query, body: body})
}

func TestMapRequest(t *testing.T) {
	for _, c := range mappings {
		t.Run(c.name, func(t *testing.T) {
			events, err := mapTestRequest(c.path, c.headers, c.query, []byte(c.body))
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

func TestInvalidBytesWithoutCopies(t *testing.T) {
	events, err := mapRequest(&testSpec, &request{header: parseHeaders(asText), body: []byte("\xcf"), noCopies: true})
	const want = `{"type":"t","data":"zw==","encoding":"base64","content_type":"text/plain"}`
	if err != nil || string(events[0].Event.JSON) != want {
		t.Errorf("got %+v, %v", events, err)
	}
}

func TestIDsWithInvalidBytesDiffer(t *testing.T) {
	id := func(text string) string {
		events, err := mapTestRequest("", asJSON, "", []byte(`{"n":"`+text+`"}`))
		if err != nil {
			t.Fatal(err)
		}
		return events[0].ID
	}

	first, again, other := id("\xcf"), id("\xcf"), id("\xee")
	if first != again || first == other {
		t.Errorf("got the IDs %s, %s and %s", first, again, other)
	}
}

// Every request yields valid events or a validation error, and JSON loses only white space.
func FuzzMapRequest(f *testing.F) {
	for _, c := range mappings {
		if len(c.query)+len(c.body) < 1000 {
			f.Add(c.path, c.headers, c.query, []byte(c.body))
		}
	}
	f.Fuzz(func(t *testing.T, path, headers, query string, body []byte) {
		sent := jsontext.Value(bytes.Clone(body))
		events, err := mapTestRequest(path, headers, query, body)
		if err != nil && !errors.Is(err, errUnknownSignal) && automation.Reject(err).Type != automation.ValidationFailed {
			t.Fatal(err)
		}
		for _, e := range events {
			if !jsontext.Value(e.Event.JSON).IsValid() || store.IsReservedType(e.Event.Type) || e.ID != "" && !store.ValidID(e.ID) {
				t.Fatalf("invalid event %s with ID %q", e.Event.JSON, e.ID)
			}
			if headers == asJSON && sent.IsValid() && sent.Compact() == nil && !bytes.Contains(e.Event.JSON, append([]byte(`"data":`), sent...)) {
				t.Fatalf("%s became %s", sent, e.Event.JSON)
			}
		}
	})
}

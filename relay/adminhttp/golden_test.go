package adminhttp_test

import (
	"bufio"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"hearth/relay/admin"
	"hearth/relay/adminhttp"
)

var update = flag.Bool("update", false, "rewrite the golden files")

// goldenRequests has one request per route: method, target and optional body.
const goldenRequests = `GET overview
GET streams?after_space=s&after_name=n&limit=1
GET stream?space=s&name=n
GET entries?space=s&name=n&before=2
GET entry?space=s&name=n&position=1
GET epochs?space=s&name=n&limit=1
GET check?space=s&name=n&cursor=c
GET events?space=s&name=n&before=2&limit=1&scan=3&types=a%0Ab&actor=x&text=y
GET chain?space=s&name=n&position=1
GET activity
GET refusals
GET changes
POST verify?space=s&name=n
GET backups
POST backup?folder=f
GET neighbourhood
POST selftest
GET ask?address=a
GET settings
POST change {}
GET log
GET export?space=s&names=a,b
POST import
GET rules
GET rule?space=s&name=n
POST putrule?space=s&name=n {"text":"t"}
POST tryrule?space=s&name=n {"text":"t"}
POST switchrule?space=s&name=n&on=true
POST archiverule?space=s&name=n
GET runs?space=s&name=n&rule=r&status=a,b&held=true&before=2&limit=1
GET run?space=s&name=n&id=i
POST operaterun?space=s&name=n&id=i&do=skip
GET deadletters?before=2&limit=1
POST acknowledge?space=s&name=n&number=1
GET schedules
POST putschedule?space=s&name=n {"text":"t"}
POST tryschedule {"text":"t"}
POST dropschedule?space=s&name=n
GET notices?after=1`

// TestGoldenResponses pins the released wire format of every route, and the
// arguments that each request passes to the console.
func TestGoldenResponses(t *testing.T) {
	message := regexp.MustCompile(`"message":"(\\.|[^"\\])+"`)
	for name, fake := range map[string]*fakeConsole{
		"full":           {sampler: full},
		"empty":          {sampler: sampler{empty: true}},
		"empty_elements": {sampler: sampler{empty: true, depth: 1}},
		"empty_nested":   {sampler: sampler{empty: true, depth: 2}},
		"not_found":      {err: admin.ErrNotFound},
		"invalid_input":  {err: errors.Join(filled[*admin.TextError](), &admin.ImportError{Reason: "reason", Advice: "hint"})},
	} {
		t.Run(name, func(t *testing.T) {
			server := httptest.NewServer(adminhttp.Handler(fake, func(*http.Request) error { return nil }))
			defer server.Close()
			var got strings.Builder
			for request := range strings.SplitSeq(goldenRequests, "\n") {
				fake.args = nil
				response := firstLine(t, server, request)
				if fake.err != nil { // the wording of errors may change
					response = message.ReplaceAllString(response, `"message":"…"`)
				}
				fmt.Fprintln(&got, request)
				if name == "full" {
					fmt.Fprintln(&got, "arguments:", fake.args)
				}
				fmt.Fprintf(&got, "%s\n\n", response)
			}
			checkGolden(t, name, got.String())
		})
	}
}

func TestGoldenChangeRequest(t *testing.T) {
	got, err := json.MarshalIndent([]adminhttp.Change{{}, adminhttp.ChangeOf(filled[admin.Change]())}, "", "\t")
	if err != nil {
		t.Fatal(err)
	}
	checkGolden(t, "change_request", string(got)+"\n")
}

// firstLine sends a line of goldenRequests. It returns the status, the media type
// and the first line of the body, because /admin/changes never ends.
func firstLine(t *testing.T, server *httptest.Server, line string) string {
	t.Helper()
	method, rest, _ := strings.Cut(line, " ")
	target, body, _ := strings.Cut(rest, " ")
	request, err := http.NewRequestWithContext(t.Context(), method, server.URL+adminhttp.Prefix+target, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := server.Client().Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	text, err := bufio.NewReader(response.Body).ReadString('\n')
	if err != nil && !errors.Is(err, io.EOF) {
		t.Fatal(err)
	}
	return fmt.Sprintf("%d %s\n%s", response.StatusCode, response.Header.Get("Content-Type"), strings.TrimSpace(text))
}

func checkGolden(t *testing.T, name, got string) {
	t.Helper()
	path := "testdata/" + name + ".golden"
	if *update {
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), got); diff != "" {
		t.Errorf("%s (-want +got):\n%s", path, diff)
	}
}

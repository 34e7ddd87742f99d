package eventhttp_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os/exec"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"hearth/internal/testutil/needtest"
	"hearth/relay"
	"hearth/relay/automation"
)

// work is the response to a claim, declared independently of package automation.
type work struct {
	Run struct {
		ID     string
		Status string
	}
	Params     json.RawMessage
	Events     []envelope
	Checkpoint json.RawMessage
	Epoch      uint64
	LeaseUntil time.Time `json:"lease_until"`
	Key        string    `json:"idempotency_key"`
}

const claims = "/reflex/v1/streams/chores/claims"

// startWithWorkerRule starts a relay that creates a worker run for each chore event in
// the stream chores.
func startWithWorkerRule(t testing.TB, kinds ...automation.SystemEventKind) *testRelay {
	t.Helper()
	h := open(t, t.TempDir(), relay.Options{SystemEvents: kinds})
	h.installWorkerRule(t)
	return h
}

func (h *testRelay) installWorkerRule(t testing.TB) {
	t.Helper()
	a := h.do(t, http.MethodPost, commandsOf("chores"), jsonHeaderWith("Authorization", "Bearer "+h.OwnerToken()), strings.NewReader(
		`{"command_id":"install","command":{"type":"install_rule","rule":{"name":"chores","when":{"filter":{"kind":"on","types":["chore"]}},`+
			`"then":{"action":"worker","params":{"loud":true}},"ordering":"none","start":"beginning","retry":{"backoff":"PT0.1S"}}}}`))
	if a.status != http.StatusOK {
		t.Fatalf("got %s, want success", a.body)
	}
}

func (h *testRelay) postJSON(t testing.TB, target, body string) response {
	t.Helper()
	return h.do(t, http.MethodPost, target, jsonHeader, strings.NewReader(body))
}

// claim claims a run or fails the test.
func (h *testRelay) claim(t testing.TB, body string) work {
	t.Helper()
	return decodeWork(t, h.postJSON(t, claims, body))
}

func decodeWork(t testing.TB, a response) (w work) {
	t.Helper()
	if err := json.Unmarshal(a.body, &w); a.status != http.StatusOK || err != nil {
		t.Fatalf("got %d %s, %v, want a run", a.status, a.body, err)
	}
	return w
}

// A worker claims a run, saves a checkpoint and reports the result. Failing or completing
// the run ends its lease.
func TestWork(t *testing.T) {
	h := startWithWorkerRule(t)
	document := h.openAPI(t)
	report := func(operation string, w work, fields string, status int) response {
		t.Helper()
		a := h.postJSON(t, "/reflex/v1/streams/chores/runs/"+w.Run.ID+"/"+operation, fmt.Sprintf(`{"epoch":%d%s}`, w.Epoch, fields))
		if a.status != status {
			t.Errorf("%s %s: %d %s", operation, fields, a.status, a.body)
		}
		document.check(t, http.MethodPost, "/streams/{stream_id}/runs/{run_id}/"+operation, a)
		return a
	}
	claim := func(body string) response {
		t.Helper()
		a := h.postJSON(t, claims, body)
		document.check(t, http.MethodPost, "/streams/{stream_id}/claims", a)
		return a
	}
	if a := claim(`{"worker":"w"}`); a.status != http.StatusNoContent {
		t.Errorf("no runs: got %d %s, want 204", a.status, a.body)
	}
	first := make(chan response)
	go func() {
		defer close(first)
		first <- claim(`{"worker":"w","rules":["chores"],"wait":60}`)
	}()
	h.publish(t, "chores", `{"event":{"type":"chore","n":1},"id":"one"}`)
	a := <-first
	w := decodeWork(t, a)
	if n := bytes.Count(a.body, []byte(`"epoch"`)); n != 1 {
		t.Errorf("got %d epoch fields, want 1: %s", n, a.body)
	}
	if w.Run.Status != "running" || string(w.Params) != `{"loud":true}` || len(w.Events) != 1 || w.Events[0].ID != "one" ||
		string(w.Checkpoint) != "null" || w.Key == "" || !w.LeaseUntil.After(w.Events[0].TS) {
		t.Errorf("unexpected first attempt %+v", w)
	}
	if a := claim(`{"worker":"other"}`); a.status != http.StatusNoContent {
		t.Errorf("leased run: got %d %s, want 204", a.status, a.body)
	}
	var lease struct {
		Until *time.Time `json:"lease_until"`
	}
	for _, fields := range [][2]string{{"heartbeat", ""}, {"checkpoint", `,"step":"half","state":{"at":1}`}} {
		if err := json.Unmarshal(report(fields[0], w, fields[1], 200).body, &lease); err != nil || lease.Until == nil || !lease.Until.After(w.Events[0].TS) {
			t.Errorf("%s: got lease %v, %v, want a renewed lease", fields[0], lease.Until, err)
		}
	}
	report("fail", w, `,"error":"no soap"`, 200)
	report("heartbeat", w, "", 409)
	again := h.claim(t, `{"worker":"w","wait":60}`)
	if again.Run.ID != w.Run.ID || string(again.Checkpoint) != `{"at":1}` || again.Key != w.Key || again.Epoch == w.Epoch {
		t.Errorf("got %+v, want the same run with its checkpoint and a new epoch", again)
	}
	report("complete", w, "", 409)
	for range 2 { // completing is idempotent
		if a := report("complete", again, `,"output":{"done":true}`, 200); string(a.body) != `{"lease_until":null}` {
			t.Errorf("got %s, want a null lease", a.body)
		}
	}
	report("complete", work{Epoch: 1, Run: struct{ ID, Status string }{ID: "none"}}, "", 404)
	report("checkpoint", again, "", 422)
	type run struct {
		Status   string
		Output   json.RawMessage
		Attempts []struct{ Error *string }
	}
	if r, _ := get[run](t, h, "/streams/chores/runs/"+w.Run.ID); r.Status != "succeeded" || string(r.Output) != `{"done":true}` ||
		len(r.Attempts) != 2 || r.Attempts[0].Error == nil || *r.Attempts[0].Error != "no soap" {
		t.Errorf("got %+v, want success on the second attempt", r)
	}
	document.checkCoverage(t, workerPaths.MatchString)
}

// Events published for a run inherit its chain and increase the depth, so that loops end,
// even through stream_moved. Publishing for a finished run is refused.
func TestPublishForARun(t *testing.T) {
	t.Parallel()
	h := startWithWorkerRule(t, automation.StreamsMoved)
	h.publish(t, "chores", `{"event":{"type":"chore"},"id":"first"}`)
	for depth := 1; depth <= 2; depth++ {
		w := h.claim(t, `{"worker":"w","wait":60}`)
		publish := func(status int) {
			t.Helper()
			header := jsonHeaderWith("Hearth-Run", "chores/"+w.Run.ID)
			if a := h.do(t, http.MethodPost, "/reflex/v1/streams/chores/events", header, strings.NewReader(`{"type":"chore"}`)); a.status != status {
				t.Fatalf("unexpected response %d %s", a.status, a.body)
			}
		}
		publish(http.StatusOK)
		page, _ := get[[]automation.Envelope](t, h, "/streams/chores/events?type=chore&last=1")
		e := page[0]
		if e.Causation == nil || e.Causation.RunID != w.Run.ID || e.Causation.Depth != depth || e.CorrelationID != "first" || e.Actor.Kind != automation.Agent {
			t.Errorf("depth %d: wrong causation in %+v", depth, e)
		}
		// The next report about chores is a minute away, but another stream's first is not.
		header := jsonHeaderWith("Hearth-Run", "chores/"+w.Run.ID)
		if a := h.do(t, http.MethodPost, "/reflex/v1/streams/done/events", header, strings.NewReader(`{"type":"done"}`)); a.status != http.StatusOK {
			t.Fatalf("unexpected response %d %s", a.status, a.body)
		}
		if a := h.postJSON(t, "/reflex/v1/streams/chores/runs/"+w.Run.ID+"/complete", fmt.Sprintf(`{"epoch":%d}`, w.Epoch)); a.status != http.StatusOK {
			t.Fatalf("got %s, want success", a.body)
		}
		publish(http.StatusNotFound)
	}
	const moves = "/reflex/v1/streams/_relay/events?type=stream_moved"
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		a := h.do(t, http.MethodGet, moves, nil, nil) // system events are published asynchronously
		if bytes.Contains(a.body, []byte(`"run_id":`)) {
			break
		}
		if time.Now().After(deadline) {
			t.Fatalf("got %s, want stream_moved events with a causation", a.body)
		}
	}
}

// A worker that disconnects while waiting is not assigned a run.
func TestClaimDisconnect(t *testing.T) {
	h := startWithWorkerRule(t)
	c := h.dial(t)
	const body = `{"worker":"gone","wait":60,"lease":3600}`
	c.write(t, fmt.Sprintf("POST %s HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s", claims, len(body), body))
	if err := c.Conn.(*net.TCPConn).CloseWrite(); err != nil {
		t.Fatal(err)
	}
	if _, err := io.Copy(io.Discard, c); err != nil { // until the relay closes the connection
		t.Fatal(err)
	}
	h.publish(t, "chores", `{"type":"chore"}`)
	if w := h.claim(t, `{"worker":"w","wait":60}`); w.Epoch != 1 {
		t.Errorf("got %+v, want epoch 1", w)
	}
}

// Waiting claims hold no memory reservation. At shutdown, all get 204.
func TestClaimsWait(t *testing.T) {
	needtest.Long(t, "uploads 48 MiB")
	// The fake clock keeps the time spent decoding from counting as a wait for memory.
	synctest.Test(t, func(t *testing.T) {
		h := openOnPipes(t)
		h.installWorkerRule(t)
		body := `{"worker":"w","wait":60` + strings.Repeat(" ", 2<<20-100) + `}`
		const workers = 24 // a client's share holds 16 of these bodies
		results := make(chan error, workers)
		for range workers {
			go func() {
				resp, err := h.client.Post("http://"+h.address+claims, "application/json", strings.NewReader(body))
				if err == nil {
					resp.Body.Close()
					if resp.StatusCode != http.StatusNoContent {
						err = fmt.Errorf("got %s, want 204", resp.Status)
					}
				}
				results <- err
			}()
		}

		time.Sleep(45 * time.Second) // a wait for memory would have timed out
		if n := len(results); n > 0 {
			t.Errorf("%d claims ended before the shutdown", n)
		}

		h.stop()
		for range workers {
			if err := <-results; err != nil {
				t.Error(err)
			}
		}
	})
}

// The example worker takes over a run whose lease expired and resumes from its checkpoint.
func TestWorkerInPython(t *testing.T) {
	python := needtest.Python(t)
	h := startWithWorkerRule(t)
	h.publish(t, "chores", `{"event":{"type":"chore"},"id":"one"}`)
	// Save the checkpoint under a long lease, so that no request races the short one.
	w := h.claim(t, `{"worker":"first","wait":60,"lease":3600}`)
	a := h.postJSON(t, "/reflex/v1/streams/chores/runs/"+w.Run.ID+"/checkpoint", fmt.Sprintf(`{"epoch":%d,"step":"s","state":["by another one"]}`, w.Epoch))
	if a.status != http.StatusOK {
		t.Fatalf("got %s, want success", a.body)
	}
	a = h.postJSON(t, "/reflex/v1/streams/chores/runs/"+w.Run.ID+"/fail", fmt.Sprintf(`{"epoch":%d,"error":"interrupted"}`, w.Epoch))
	if a.status != http.StatusOK {
		t.Fatalf("got %s, want success", a.body)
	}
	h.claim(t, `{"worker":"lost","wait":60,"lease":1}`)
	h.publish(t, "chores", `{"event":{"type":"chore"},"id":"two"}`)

	worker := exec.CommandContext(t.Context(), python, "../../../docs/examples/worker.py", "http://"+h.address, "chores")
	var stderr bytes.Buffer
	worker.Stderr = &stderr
	out, err := worker.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := worker.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() {
		_ = worker.Process.Kill()
		_ = worker.Wait()
	}()
	for range 2 {
		if _, err := fmt.Fscanln(out, new(string)); err != nil {
			t.Fatalf("%v: %s", err, stderr.String())
		}
	}
	type run struct {
		Status string
		Output struct{ Notes []string }
	}
	runs, _ := get[[]run](t, h, "/streams/chores/runs?status=succeeded")
	var notes []string
	for _, r := range runs {
		notes = append(notes, r.Output.Notes...)
	}
	if len(notes) == 2 {
		notes[0], _, _ = strings.Cut(notes[0], " at ")
	}
	if diff := cmp.Diff([]string{"chore", "by another one"}, notes); diff != "" {
		t.Errorf("the notes (-want +got):\n%s", diff)
	}
}

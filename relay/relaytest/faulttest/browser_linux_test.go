package faulttest_test

import (
	"bufio"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"hearth/internal/testutil/needtest"
	"hearth/internal/testutil/porttest"
	"hearth/relay/relaytest"
)

const (
	// relayStarts is how often the relay starts while the browser follows it.
	relayStarts = 6

	// eventsPerStart is how many new events the page must show after each start.
	eventsPerStart = 25
)

// handshakes records the WebSocket handshakes that the browser reports.
type handshakes struct {
	mu     sync.Mutex
	opened map[string]int // successes per page
}

func (h *handshakes) record(msg devtoolsMessage) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if msg.Method == "Network.webSocketHandshakeResponseReceived" {
		h.opened[msg.SessionID]++
	}
}

func (h *handshakes) of(p *tab) int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.opened[p.session]
}

// TestBrowserFollows runs the documented examples: a Python program publishes and a web
// page follows while the relay is repeatedly killed. The page must show every event once
// and in order. A page from another origin must be refused.
func TestBrowserFollows(t *testing.T) {
	python := needtest.Python(t)
	const examples = "../../../docs/examples"
	pages := httptest.NewServer(http.FileServer(http.Dir(examples)))
	defer pages.Close()
	source, err := os.ReadFile(examples + "/live.html")
	if err != nil {
		t.Fatal(err)
	}
	foreign := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, "<!doctype html><script>prompt = () => null</script>%s", source) // the user enters no key
	}))
	defer foreign.Close()

	dir, address := t.TempDir(), porttest.ReserveAddr(t).String()
	t.Setenv(envServeAddr, address)
	t.Setenv(envServeOrigins, pages.URL)
	p := startProcess(t, dir)

	seen := &handshakes{opened: make(map[string]int)}
	browser := startChromium(t, seen.record)
	query := "/live.html?" + url.Values{"relay": {"http://" + address}, "stream": {"kitchen"}}.Encode()
	page, other := browser.open(t, pages.URL+query), browser.open(t, foreign.URL+query)

	var stop atomic.Bool
	published := make(chan []string, 1)
	go func() {
		published <- publishUntil(t, &stop, python, examples+"/publish.py", "http://"+address, "kitchen")
	}()
	rows := func() (n int) {
		page.evaluate(`document.querySelectorAll("#events li").length`, &n)
		return n
	}
	for round := range relayStarts {
		if round > 0 {
			p.kill()
			p = startProcess(t, dir)
		}
		more := rows() + eventsPerStart
		relaytest.Eventually(t, "the page to show new events", func() bool { return rows() >= more })
		time.Sleep(time.Duration(rand.IntN(50)) * time.Millisecond) // vary the moment of the kill
	}
	stop.Store(true)
	var want [][2]string
	for i, seq := range <-published {
		if seq != fmt.Sprint(i+1) {
			t.Fatalf("event %d was acknowledged at %s", i+1, seq)
		}
		want = append(want, [2]string{seq, fmt.Sprintf(`{"type":"counted","n":%d}`, i+1)})
	}
	relaytest.Eventually(t, "the page to show all events", func() bool { return rows() >= len(want) })
	var have [][2]string
	page.evaluate(`[...document.querySelectorAll("#events li")].map(
		row => [row.querySelector("span").textContent, row.querySelector("code").textContent])`, &have)
	if i := firstDifference(want, have); i >= 0 {
		t.Errorf("published %d events, page shows %d; from row %d: want %v, got %v", len(want), len(have), i,
			want[min(i, len(want)):min(i+3, len(want))], have[min(i, len(have)):min(i+3, len(have))])
	}
	if opened := seen.of(page); opened < relayStarts {
		t.Errorf("the page opened %d sockets, want at least %d", opened, relayStarts)
	}
	t.Logf("%d events across %d relay starts", len(have), relayStarts)

	var text string
	relaytest.Eventually(t, "the foreign page to be refused", func() bool {
		other.evaluate(`document.body.innerText`, &text)
		return strings.Contains(text, "needs an access key")
	})
	if strings.Contains(text, "counted") {
		t.Errorf("the foreign page shows events: %.200q", text)
	}
}

// firstDifference returns the first index at which a and b differ, or -1.
func firstDifference[T comparable](a, b []T) int {
	for i := range max(len(a), len(b)) {
		if i >= len(a) || i >= len(b) || a[i] != b[i] {
			return i
		}
	}
	return -1
}

// publishUntil feeds numbered events to a program, one at a time, until stop is set. It
// returns the acknowledged positions.
func publishUntil(t *testing.T, stop *atomic.Bool, program ...string) (seqs []string) {
	cmd := exec.CommandContext(t.Context(), program[0], program[1:]...)
	cmd.Stderr = os.Stderr
	in, err := cmd.StdinPipe()
	if err != nil {
		t.Error(err)
		return nil
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Error(err)
		return nil
	}
	if err := cmd.Start(); err != nil {
		t.Error(err)
		return nil
	}
	acknowledged := bufio.NewScanner(out)
	for n := 1; !stop.Load(); n++ {
		fmt.Fprintf(in, `{"type":"counted","n":%d}`+"\n", n)
		if !acknowledged.Scan() {
			break
		}
		seqs = append(seqs, acknowledged.Text())
	}
	in.Close()
	if err := cmd.Wait(); err != nil {
		t.Errorf("publisher: %v", err)
	}
	return seqs
}

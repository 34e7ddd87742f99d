//go:build unix

package faulttest_test

import (
	"crypto/rand"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"hearth/internal/base/wake"
	"hearth/relay/relaytest"
)

// commandLog records the first response to each command sent.
type commandLog struct {
	mu    sync.Mutex
	next  int
	first map[string]string // by command_id; empty if unanswered
}

// commandFrame returns command n, which publishes an event that names the command. Every
// second event has an explicit ID, and every tenth has a forbidden type.
func commandFrame(n int) (id, body string) {
	id = fmt.Sprintf("c%d", n)
	kind, given := "killed", ""
	if n%2 == 0 {
		given = fmt.Sprintf(`,"id":"e%d"`, n)
	}
	if n%10 == 0 {
		kind = "tick"
	}
	return id, fmt.Sprintf(`{"command_id":%q,"command":{"type":"publish","event":{"type":%q,"command":%q}%s}}`, id, kind, id, given)
}

// send sends command n and checks that the response matches any earlier one.
func (c *commandLog) send(t *testing.T, client *http.Client, base string, n int) error {
	id, body := commandFrame(n)
	c.mu.Lock()
	if _, sent := c.first[id]; !sent {
		c.first[id] = ""
	}
	c.mu.Unlock()
	response, err := client.Post(base+"/reflex/v1/streams/house/commands", "application/json", strings.NewReader(body))
	if err != nil {
		return err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		return err
	}
	answer := fmt.Sprint(response.StatusCode, " ", string(text))
	c.mu.Lock()
	defer c.mu.Unlock()
	switch first := c.first[id]; {
	case first == "":
		c.first[id] = answer
	case first != answer:
		t.Errorf("%s: response changed from %s to %s", id, first, answer)
	}
	return nil
}

func (c *commandLog) resendAll(t *testing.T, client *http.Client, base string) {
	t.Helper()
	for n := range c.next {
		if err := c.send(t, client, base, n+1); err != nil {
			t.Fatal(err)
		}
	}
}

// TestKillWithCommands repeatedly kills a relay that is processing commands. Each command
// must take effect once and get the same response when resent.
func TestKillWithCommands(t *testing.T) {
	rounds := max(killCount(t)/5, 2)
	dir := t.TempDir()
	c := &commandLog{first: make(map[string]string)}
	for range rounds {
		p := startProcess(t, dir)
		transport := &http.Transport{MaxIdleConnsPerHost: killWriters}
		client := &http.Client{Transport: transport}
		base := "http://" + p.address
		c.resendAll(t, client, base)
		first := make(chan struct{}, 1)
		var senders sync.WaitGroup
		for range killWriters {
			senders.Go(func() {
				for err := error(nil); err == nil; { // until the relay is killed
					c.mu.Lock()
					c.next++
					n := c.next
					c.mu.Unlock()
					err = c.send(t, client, base, n)
					wake.Signal(first)
				}
			})
		}
		<-first
		var moment [2]byte
		rand.Read(moment[:])
		time.Sleep(time.Duration(binary.BigEndian.Uint16(moment[:])) * time.Microsecond) // up to 65 ms
		p.kill()
		senders.Wait()
		transport.CloseIdleConnections()
	}
	p := startProcess(t, dir)
	transport := &http.Transport{}
	defer transport.CloseIdleConnections()
	client, base := &http.Client{Transport: transport}, "http://"+p.address
	c.resendAll(t, client, base)

	acknowledged, refused := make(map[string]string), 0
	for id, answer := range c.first {
		var result struct {
			OK      bool
			Outcome struct {
				Seq       uint64
				ID        string
				Duplicate bool
			}
			Rejection struct{ Type string }
		}
		_, text, _ := strings.Cut(answer, " ")
		if err := json.Unmarshal([]byte(text), &result); err != nil {
			t.Fatalf("%s: %v in %s", id, err, answer)
		}
		if !result.OK {
			refused++
			if result.Rejection.Type != "forbidden" {
				t.Errorf("%s: %s", id, answer)
			}
			continue
		}
		if result.Outcome.Duplicate {
			t.Errorf("%s ran twice: %s", id, answer)
		}
		acknowledged[id] = fmt.Sprint(result.Outcome.Seq, " ", result.Outcome.ID)
	}
	found := make(map[string]string)
	ids := make(map[string]bool)
	for _, e := range (&relaytest.Follower{Stream: "house"}).CatchUp(t, client, base) {
		var envelope struct {
			Seq   uint64
			ID    string
			Event struct{ Command string }
		}
		if err := json.Unmarshal(e.Data, &envelope); err != nil {
			t.Fatal(err)
		}
		if envelope.Seq != e.Seq || ids[envelope.ID] || found[envelope.Event.Command] != "" {
			t.Errorf("misplaced or duplicate event at %d: %s", e.Seq, e.Data)
		}
		ids[envelope.ID] = true
		found[envelope.Event.Command] = fmt.Sprint(envelope.Seq, " ", envelope.ID)
	}
	if !maps.Equal(acknowledged, found) {
		for _, id := range slices.Sorted(maps.Keys(acknowledged)) {
			if acknowledged[id] != found[id] {
				t.Errorf("%s was acknowledged at %q but is at %q", id, acknowledged[id], found[id])
			}
		}
		t.Errorf("%d commands, %d events", len(acknowledged), len(found))
	}
	if len(found) < rounds || refused == 0 {
		t.Errorf("only %d events and %d refusals in %d rounds", len(found), refused, rounds)
	}
	t.Logf("%d rounds, %d commands, %d refused", rounds, len(c.first), refused)
}

//go:build unix

package faulttest_test

import (
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/fxamacker/cbor/v2"

	"hearth/relay/relaytest"
)

const (
	// racers is the number of concurrent clients.
	racers = 8

	opsPerRacer = 100
)

// opInput is a request in the history.
type opInput struct {
	op     string // "append", "read" or "wait"
	stream string
	entry  string // to append
	first  uint64 // required position of the entry, or 0
	seq    uint64 // position of the long poll's cursor
}

// opOutput is the response to an opInput.
type opOutput struct {
	refused bool   // refused with out_of_place
	seq     uint64 // the entry's position, or the head
	entries string // all entries of the stream
	changed bool   // the long poll reported a head
}

// streamModel is the sequential specification of a stream. Its state is the entries, one
// per line.
var streamModel = porcupine.Model{
	Partition: func(history []porcupine.Operation) (parts [][]porcupine.Operation) {
		of := make(map[string]int)
		for _, op := range history {
			name := op.Input.(opInput).stream
			at, ok := of[name]
			if !ok {
				at, of[name] = len(parts), len(parts)
				parts = append(parts, nil)
			}
			parts[at] = append(parts[at], op)
		}
		return parts
	},
	Init: func() any { return "" },
	Step: func(state, input, output any) (bool, any) {
		entries, in, out := state.(string), input.(opInput), output.(opOutput)
		head := uint64(strings.Count(entries, "\n"))
		switch in.op {
		case "append":
			if out.refused {
				return in.first != head+1 && out.seq == head, entries
			}
			return out.seq == head+1 && (in.first == 0 || in.first == head+1), entries + in.entry + "\n"
		case "read":
			return out.seq == head && out.entries == entries, entries
		default:
			return out.changed == (head != in.seq) && (!out.changed || out.seq == head), entries
		}
	},
	DescribeOperation: func(input, output any) string { return fmt.Sprintf("%+v: %+v", input, output) },
}

// racer is a client that sends requests sequentially.
type racer struct {
	c     *http.Client
	base  string
	id    int
	known map[string]*streamState // by stream name
}

// streamState is a client's last known state of a stream.
type streamState struct {
	identity []byte // nil until the first read
	head     uint64
}

// randomOp sends a random request based on the client's possibly stale state.
func (r *racer) randomOp(stream string, n int) (in opInput, out opOutput, err error) {
	k := r.known[stream]
	in = opInput{stream: stream}
	switch rand.IntN(5) {
	case 0, 1:
		in.op, in.entry = "append", fmt.Sprintf("%d of %d", n, r.id)
		if rand.IntN(2) == 0 {
			in.first = k.head + 1
		}
		out, err = r.append(in)
	case 2, 3:
		in.op = "read"
		out, err = r.read(in)
	default:
		in.op = "wait"
		if k.identity != nil {
			in.seq = k.head
		}
		out, err = r.wait(in)
	}
	k.head = max(k.head, out.seq)
	return in, out, err
}

func (r *racer) append(in opInput) (out opOutput, err error) {
	message := struct {
		Epoch   uint32   `cbor:"0,keyasint"`
		Entries [][]byte `cbor:"1,keyasint"`
		First   uint64   `cbor:"3,keyasint,omitempty"`
	}{1, [][]byte{[]byte(in.entry)}, in.first}
	body, err := cbor.Marshal(message)
	if err != nil {
		return out, err
	}
	var written relaytest.Written
	answer, err := r.send(http.MethodPost, "/v1/streams/"+in.stream+"/entries", body)
	switch {
	case err != nil:
		return out, err
	case answer.status == http.StatusConflict:
		var p struct {
			Code string `cbor:"0,keyasint"`
			Head uint64 `cbor:"2,keyasint"`
		}
		err = cbor.Unmarshal(answer.body, &p)
		return opOutput{refused: p.Code == "out_of_place", seq: p.Head}, err
	case answer.status != http.StatusOK:
		return out, fmt.Errorf("status %d", answer.status)
	}
	err = cbor.Unmarshal(answer.body, &written)
	return opOutput{seq: written.First}, err
}

func (r *racer) read(in opInput) (out opOutput, err error) {
	answer, err := r.send(http.MethodGet, "/v1/streams/"+in.stream+"/entries?limit=10000", nil)
	switch {
	case err != nil:
		return out, err
	case answer.status == http.StatusNotFound:
		return out, nil
	case answer.status != http.StatusOK:
		return out, fmt.Errorf("status %d", answer.status)
	}
	var page relaytest.Page
	if err := cbor.Unmarshal(answer.body, &page); err != nil {
		return out, err
	}
	r.known[in.stream].identity = page.Stream
	for _, e := range page.Entries {
		out.entries += string(e.Data) + "\n"
	}
	out.seq = page.Head
	return out, nil
}

func (r *racer) wait(in opInput) (out opOutput, err error) {
	watch := in.stream
	if in.seq > 0 {
		watch += fmt.Sprintf(":%d.%x.%x", in.seq, r.known[in.stream].identity, make([]byte, 32))
	}
	answer, err := r.send(http.MethodGet, "/v1/wait?timeout=1&watch="+watch, nil)
	if err != nil {
		return out, err
	}
	if answer.status != http.StatusOK {
		return out, fmt.Errorf("status %d", answer.status)
	}
	var heads relaytest.Heads
	if err := cbor.Unmarshal(answer.body, &heads); err != nil {
		return out, err
	}
	if len(heads.Heads) > 0 {
		out = opOutput{changed: true, seq: heads.Heads[0].Head}
	}
	return out, nil
}

type rawResponse struct {
	status int
	body   []byte
}

func (r *racer) send(method, path string, body []byte) (a rawResponse, err error) {
	request, err := http.NewRequest(method, r.base+path, bytes.NewReader(body))
	if err != nil {
		return a, err
	}
	request.Header.Set("Content-Type", "application/cbor")
	response, err := r.c.Do(request)
	if err != nil {
		return a, err
	}
	defer response.Body.Close()
	a.status = response.StatusCode
	a.body, err = io.ReadAll(response.Body)
	return a, err
}

// TestLinearizable checks that concurrent appends, reads and long polls are linearizable.
func TestLinearizable(t *testing.T) {
	p := startProcess(t, t.TempDir())
	c := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: racers}}
	defer c.CloseIdleConnections()
	streams := []string{"calendar", "notes"}
	var mu sync.Mutex
	var history []porcupine.Operation
	begin := time.Now()
	var racing sync.WaitGroup
	for id := range racers {
		r := &racer{c: c, base: "http://" + p.address, id: id, known: map[string]*streamState{streams[0]: {}, streams[1]: {}}}
		racing.Go(func() {
			for n := range opsPerRacer {
				called := time.Since(begin)
				in, out, err := r.randomOp(streams[rand.IntN(len(streams))], n)
				if err != nil {
					t.Errorf("%+v: %v", in, err)
					return
				}
				op := porcupine.Operation{ClientId: id, Input: in, Call: int64(called), Output: out, Return: int64(time.Since(begin))}
				mu.Lock()
				history = append(history, op)
				mu.Unlock()
			}
		})
	}
	racing.Wait()
	counts := make(map[string]int)
	for _, op := range history {
		in, out := op.Input.(opInput), op.Output.(opOutput)
		counts[fmt.Sprintf("%s refused=%v changed=%v", in.op, out.refused, out.changed)]++
	}
	t.Log(counts)
	if !porcupine.CheckOperations(streamModel, history) {
		t.Error("history is not linearizable")
	}
}

package relay_test

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"

	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/protocol"
	"hearth/relay/relaytest"
)

// listen runs serve on a loopback listener until the benchmark ends.
func listen(b *testing.B, serve func(net.Listener) error) (address string) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		b.Fatal(err)
	}
	go func() { _ = serve(l) }()
	b.Cleanup(func() { _ = l.Close() })
	return l.Addr().String()
}

// serveNoop answers every request with a fixed append response.
func serveNoop(l net.Listener) error {
	answer := protocol.Encode(protocol.Written{First: 1, Last: 1})
	return http.Serve(l, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		_, _ = w.Write(answer)
	}))
}

// BenchmarkAppend measures concurrent appends of one 256-byte entry, without and with a key.
// A no-op server is the baseline.
func BenchmarkAppend(b *testing.B) {
	entry := make([]byte, 256)
	for _, target := range []string{"relay", "keyed", "nothing"} {
		for _, writers := range []int{1, 8, 64} {
			b.Run(fmt.Sprintf("to=%s/writers=%d", target, writers), func(b *testing.B) {
				serve := serveNoop
				request := relaytest.AppendRequest("bench", protocol.Batch{Epoch: 1, Entries: protocol.NewEntries(entry)})
				if target != "nothing" {
					r, err := relay.Open(b.Context(), b.TempDir(), relay.Options{})
					if err != nil {
						b.Fatal(err)
					}
					b.Cleanup(func() {
						if err := r.Shutdown(b.Context()); err != nil {
							b.Error(err)
						}
					})
					serve = r.Serve
					if target == "keyed" {
						request = withNewKey(b, r, request)
					}
				}
				address := listen(b, serve)
				load(b, address, writers, request)
			})
		}
	}
}

// withNewKey adds a key to r and to a raw request.
func withNewKey(b *testing.B, r *relay.Relay, request []byte) []byte {
	key, err := r.Owner().AddKey(b.Context(), admin.KeyRequest{Name: "bench"})
	if err != nil {
		b.Fatal(err)
	}
	return bytes.Replace(request, []byte("\r\n"), []byte("\r\nAuthorization: Bearer "+key.Secret+"\r\n"), 1)
}

// load sends b.N requests from concurrent clients.
func load(b *testing.B, address string, clients int, request []byte) {
	var sent atomic.Int64
	var wg sync.WaitGroup
	b.ResetTimer()
	for range clients {
		c := relaytest.Dial(b, address)
		wg.Go(func() {
			for sent.Add(1) <= int64(b.N) {
				if status, err := c.Do(request); err != nil || status != http.StatusOK {
					b.Errorf("status %d, %v", status, err)
					return
				}
			}
		})
	}
	wg.Wait()
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "requests/s")
}

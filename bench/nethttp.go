package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"

	"hearth/relay/protocol"
)

const netHTTPWriters = 64

// netHTTPScenario appends with the standard client, which competes with the server for CPU
// time. The no-op server's rate bounds what any relay can reach with it.
func netHTTPScenario() scenario {
	return scenario{
		name: "append-64-nethttp", title: "append an entry of 256 B, 64 net/http clients on one stream", unit: requestRate,
		run: withServer(func(ctx context.Context, s *server, cfg config) (outcome, error) {
			client := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: netHTTPWriters}}
			defer client.CloseIdleConnections()
			jobs := make([]job, netHTTPWriters)
			for i := range jobs {
				request := s.append(stream, 1, smallEntry)
				jobs[i] = func(*conn) (int, error) {
					_, body, _ := bytes.Cut(request.next(), []byte("\r\n\r\n"))
					return 1, s.post(ctx, client, bytes.Clone(body)) // the transport reads it asynchronously
				}
			}
			return load(ctx, s, cfg, jobs)
		}),
	}
}

// post appends an encoded batch.
func (s *server) post(ctx context.Context, client *http.Client, batch []byte) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+s.address+"/v1/streams/"+stream+"/entries", bytes.NewReader(batch))
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", protocol.MediaType)
	req.Header.Set("Authorization", "Bearer "+s.key)
	resp, err := client.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("status %d", resp.StatusCode)
	}
	_, err = io.Copy(io.Discard, resp.Body)
	return err
}

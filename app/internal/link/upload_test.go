package link

import (
	"context"
	"errors"
	"io"
	"net/http"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/app/internal/config"
	"hearth/relay/client"
	"hearth/relay/protocol"
)

// The link ends a canceled upload although the line takes no more data, and discards the rest.
func TestCanceledUploadStops(t *testing.T) {
	t.Parallel()
	started := make(chan struct{})
	resume := make(chan struct{})
	received := make(chan error, 1)
	c := startServer(t, func(_ http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodPost {
			return
		}
		close(started)
		select {
		case <-resume:
		case <-t.Context().Done():
		}
		_, err := io.Copy(io.Discard, r.Body)
		received <- err
	})
	l := startLink(t, c, config.File{})
	plain, err := client.OpenPlain(client.Relay{URL: l.State().URL}, "video")
	check(t, err)
	defer plain.Close()

	ctx, cancel := context.WithCancel(t.Context())
	go func() {
		<-started
		cancel()
	}()
	err = plain.Append(ctx, make([]byte, protocol.MaxEntry))
	if !errors.Is(err, context.Canceled) {
		t.Fatalf("got %v, want a canceled request", err)
	}

	apptest.Eventually(t, "the link ends the request", func() bool { return l.status.Load().upstream.active.Load() == 0 })
	close(resume)
	if err := <-received; err == nil {
		t.Error("the whole body has arrived")
	}
}

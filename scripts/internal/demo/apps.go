package main

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"strings"

	"hearth/internal/data/appstate"
	"hearth/relay/datafolder"
	"hearth/relay/protocol"
)

// deviceReads holds the read that each device repeats.
var deviceReads = map[string]string{
	"laptop":         "shopping/events",             // up to date
	"phone":          "notes/events?limit=70",       // behind
	"kitchen-tablet": "shopping/events?after_seq=1", // stuck before epoch 2
}

// playApps waits for the window's relay. It then writes as an outdated app, reads as three devices,
// and writes as a script with a mistyped URL.
func (w window) playApps(ctx context.Context) error {
	out, err := w.command(ctx, "append", "shopping", "milk", "--epoch", "2", "--raise-epoch", "--wait").CombinedOutput()
	if err != nil {
		return fmt.Errorf("write as a current app: %w\n%s", err, out)
	}

	out, _ = w.command(ctx, "append", "shopping", "bread", "--epoch", "1").CombinedOutput() // it must fail
	if !bytes.Contains(out, []byte("epoch_behind")) {
		return fmt.Errorf("write as an outdated app: %s", out)
	}

	var run struct{ URL string }
	if _, err := appstate.ReadRequired(w.data, datafolder.RunFile, &run); err != nil {
		return err
	}

	streams := run.URL + "/reflex/v1/streams/"
	for name, path := range deviceReads {
		key, err := w.command(ctx, "keys", "add", name).Output()
		for i := 0; i < protocol.StuckReads && err == nil; i++ {
			err = send(ctx, http.MethodGet, streams+path, string(key), "")
		}
		if err != nil {
			return fmt.Errorf("read as %s: %w", name, err)
		}
	}
	return send(ctx, http.MethodPost, streams+"weather/event", "", `{"type": "rain.started"}`) // lacks the final s
}

// send sends a request with an optional access key, and ignores the response.
func send(ctx context.Context, method, url, key, body string) error {
	req, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
	if err != nil {
		return err
	}
	if key != "" {
		req.Header.Set("Authorization", "Bearer "+strings.TrimSpace(key))
	}

	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	return resp.Body.Close()
}

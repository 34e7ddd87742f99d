package main

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"strings"

	"hearth/internal/data/appstate"
	"hearth/relay/datafolder"
)

// causeRefusals waits for the window's relay. It then writes as an outdated app, and as a script
// with a mistyped URL.
func (w window) causeRefusals(ctx context.Context) error {
	out, err := w.command(ctx, "append", "shopping", "milk", "--epoch", "2", "--wait").CombinedOutput()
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

	url := run.URL + "/reflex/v1/streams/weather/event" // lacks the final s
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, url, strings.NewReader(`{"type": "rain.started"}`))
	if err != nil {
		return err
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	return resp.Body.Close()
}

package streamhttp

import (
	"net/http"

	"hearth/relay/store"
)

// health reports whether the relay and its background work are running. Only loopback
// clients see the cause of a failure.
func (x *request) health() error {
	if x.handler.options.Closing() {
		return store.ErrClosed
	}
	status, text := http.StatusOK, "ok"
	if check := x.handler.options.Trouble; check != nil {
		if err := check(); err != nil {
			status, text = http.StatusServiceUnavailable, "not ok"
			if x.client.Loopback {
				text += ": " + err.Error()
			}
		}
	}
	_ = x.sendAs(status, "text/plain; charset=utf-8", []byte(text+"\n"))
	return nil
}

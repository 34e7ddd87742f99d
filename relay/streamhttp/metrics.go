package streamhttp

import (
	"hearth/relay/access"
)

// metrics serves loopback clients only, because metrics reveal a household's activity.
func (x *request) metrics() error {
	metrics := x.handler.options.Metrics
	switch {
	case metrics == nil:
		return errNotFound
	case !x.client.Loopback:
		return &access.ForbiddenError{Reason: "metrics are only available on the relay's own machine"}
	}
	x.headerSent = true
	x.w.Header().Set("Cache-Control", "no-store")
	metrics.ServeHTTP(x.w, x.r)
	return nil
}

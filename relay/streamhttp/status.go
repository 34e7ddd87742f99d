package streamhttp

import (
	"cmp"
	"math"
	"net/http"
	"time"

	"hearth/internal/base/cause"
	"hearth/relay/access"
	"hearth/relay/httpkit"
	"hearth/relay/protocol"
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
				text += ": " + cause.Text(err)
			}
		}
	}
	_ = x.sendAs(status, "text/plain; charset=utf-8", []byte(text+"\n"))
	return nil
}

// limits responds with the limits of the protocol, the client's key and its space.
func (x *request) limits() error {
	limits := protocol.Limits{
		Write:          !x.client.Grant.ReadOnly(),
		Body:           protocol.MaxBody,
		Entry:          protocol.MaxEntry,
		PageEntries:    protocol.DefaultPageEntries,
		PageEntriesMax: protocol.MaxPageEntries,
		PageBytes:      protocol.MaxPageData,
		WaitMax:        uint64(protocol.MaxWait / time.Second),
		Watches:        protocol.MaxWatches,
	}
	// Published clients that send a key require all fields, and read the maximum as no limit.
	keyed := x.client.Key != ""
	if rate := x.client.Grant.Rate(); rate > 0 || keyed {
		limits.Rate = new(cmp.Or(uint64(rate), math.MaxUint64))
	}
	if quota := x.handler.options.Quota; quota != nil {
		if limit, used, ok := quota(x.client.Space); ok || keyed {
			limits.Quota, limits.Used = &limit, &used
		}
	}
	_ = x.send(http.StatusOK, protocol.Encode(limits))
	return nil
}

// metrics serves loopback clients only, because metrics reveal a household's activity.
func (x *request) metrics() error {
	metrics := x.handler.options.Metrics
	switch {
	case metrics == nil:
		return httpkit.ErrNotFound
	case !x.client.Loopback:
		return &access.ForbiddenError{Reason: "metrics are only available on the relay's own computer"}
	}
	x.headerSent = true
	x.w.Header().Set("Cache-Control", "no-store")
	metrics.ServeHTTP(x.w, x.r)
	return nil
}

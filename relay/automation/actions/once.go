package actions

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptrace"
	"slices"
	"sync/atomic"

	"hearth/relay/automation"
	"hearth/relay/automation/rules"
	"hearth/relay/store"
)

// Unanswered returns the permanent failure for a request that must not be repeated. cause says why
// no response has arrived.
func Unanswered(cause error) error {
	return permanentf(automation.ReasonUnanswered, "the request may have been carried out, so it was not sent again: %w", cause)
}

// sendsOnce reports whether a request with this method must not be repeated once it has left.
func (a *attempt) sendsOnce(ctx context.Context, method string) (bool, error) {
	if a.BeforeSend == nil || rules.IsIdempotent(method) {
		return false, nil
	}
	if a.isStrictOnce() {
		return true, nil
	}

	// Without StrictOnce, states, absences and ticks are exempt.
	// A deadline fires at a later position than the events that it has matched.
	if a.Run.Active != nil || !slices.Contains(a.Run.Matched, a.Run.FiredSeq) {
		return false, nil
	}

	record, err := a.options.Log.Record(ctx, a.Run.Ref, a.Run.FiredSeq)
	if err != nil {
		return false, readError(fmt.Errorf("read event %d: %w", a.Run.FiredSeq, err))
	}
	envelope, err := store.ReadEnvelope(record.Data)
	if err != nil {
		return false, permanent(invalidParams, err)
	}
	return string(envelope.Type) != `"tick"`, nil
}

func (a *attempt) isStrictOnce() bool { return a.Rule != nil && a.Rule.StrictOnce }

// hidesAnswer reports whether a status says only that a proxy has given up waiting for the device.
// A status that the rule lists keeps the meaning that the rule gives it.
func (w webhookAction) hidesAnswer(status int) bool {
	return status == http.StatusGatewayTimeout && !slices.Contains(w.retryOn, status) && !slices.Contains(w.failOn, status)
}

// roundTripOnce is like roundTrip, but the failure is permanent if the whole request has left. It calls
// beforeSend when the connection is ready, and sends nothing if that fails.
//
// The transport must open a new connection. On a reused connection, net/http repeats a request by
// itself, and a peer that has gone away looks like a lost response.
func (w webhookAction) roundTripOnce(transport *http.Transport, request *http.Request, beforeSend func() error) (*http.Response, error) {
	var refusal error
	var sent atomic.Bool
	ctx := httptrace.WithClientTrace(request.Context(), &httptrace.ClientTrace{
		GotConn: func(info httptrace.GotConnInfo) { // runs in the goroutine of RoundTrip
			refusal = beforeSend()
			if refusal != nil {
				_ = info.Conn.Close()
			}
		},
		WroteRequest: func(info httptrace.WroteRequestInfo) { sent.Store(info.Err == nil) },
	})

	response, err := w.roundTrip(transport, request.WithContext(ctx))
	switch {
	case err == nil:
		return response, nil
	case refusal != nil:
		return nil, refusal
	case sent.Load():
		return nil, Unanswered(err)
	}
	return nil, err
}

package actions

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/net/http/httpguts"
)

const (
	// maxHeaders limits the headers that a rule may set.
	maxHeaders = 50

	// maxStatuses limits retry_on and fail_on to about the number of defined HTTP
	// statuses.
	maxStatuses = 100

	// webhookTimeout applies regardless of the rule's timeout, because later runs in the
	// scope are waiting. A slower receiver should respond at once and publish its result
	// later.
	webhookTimeout = 2 * time.Minute

	// maxRetryAfter caps a server's Retry-After, so that a run cannot be postponed until
	// it is forgotten.
	maxRetryAfter = 24 * time.Hour

	idempotencyKey = "Idempotency-Key"
	contentType    = "Content-Type"
)

// methods maps each allowed method to whether it sends the default payload.
var methods = map[string]bool{
	http.MethodPost: true, http.MethodPut: true, http.MethodPatch: true, http.MethodDelete: false, http.MethodGet: false, http.MethodHead: false,
}

// reservedHeaders are set by the transport or the relay.
var reservedHeaders = []string{
	"Connection", "Content-Length", "Expect", "Host", idempotencyKey, "Keep-Alive", "Proxy-Connection", "Te", "Trailer", "Transfer-Encoding",
	"Upgrade",
}

// webhookAction sends an HTTP request.
type webhookAction struct {
	url     urlTemplate
	method  string
	headers map[string]textTemplate
	body    template // nil for the default payload
	retryOn []int
	failOn  []int
	receipt func(body io.Reader) error // if set, checks a successful response
}

func parseWebhook(n node) action {
	n.allowOnly("url", "method", "headers", "body", "retry_on", "fail_on")
	w := webhookAction{url: n.member("url").url(), method: http.MethodPost, headers: make(map[string]textTemplate)}
	if m := n.member("method"); m.present {
		w.method = m.literal()
		if _, known := methods[w.method]; !known {
			m.fail("unknown_word", "%.100q is not one of POST, PUT, PATCH, DELETE, GET, HEAD", w.method)
		}
	}
	for _, m := range n.member("headers").members(maxHeaders) {
		name := http.CanonicalHeaderKey(m.name())
		switch _, duplicate := w.headers[name]; {
		case !httpguts.ValidHeaderFieldName(name):
			m.fail("header", "invalid header name %.100q", name)
		case slices.Contains(reservedHeaders, name):
			m.fail("header", "the relay sets this header itself")
		case duplicate:
			m.fail("header", "duplicate header")
		}
		w.headers[name] = m.text(true)
	}
	if m := n.member("body"); m.present {
		w.body = m.template(true)
	}
	const first, last = 200, 599
	w.retryOn = n.member("retry_on").integers(first, last, maxStatuses)
	w.failOn = n.member("fail_on").integers(first, last, maxStatuses)
	for _, status := range w.failOn {
		if slices.Contains(w.retryOn, status) {
			n.member("fail_on").fail("twice", "status %d is also listed in retry_on", status)
		}
	}
	return w
}

func (w webhookAction) do(ctx context.Context, a *attempt) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, webhookTimeout)
	defer cancel()
	request, err := w.request(ctx, a)
	if err != nil {
		return nil, err
	}
	tlsConfig, err := a.settings.tlsConfig(w.url.host, w.url.port)
	if err != nil {
		return nil, &Failure{Reason: "unreachable", Err: err}
	}
	transport := &http.Transport{ // no shared connections (see roundTripOnce), and no proxy from the environment
		DialContext:            dialer{a.settings, w.url.host, w.url.port, a.options.LookupLocal}.dial,
		TLSClientConfig:        tlsConfig,
		TLSHandshakeTimeout:    dialTimeout,
		MaxResponseHeaderBytes: maxCapture,
		DisableKeepAlives:      true,
		DisableCompression:     true, // prevents decompression bombs
	}
	response, err := w.send(ctx, a, transport, request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	succeeded := w.classify(response.StatusCode) == outcomeSuccess
	if succeeded && w.receipt != nil {
		return nil, w.receipt(response.Body)
	}
	captured, cut := a.readResponse(response.Body)
	if !succeeded {
		return nil, w.statusFailure(response, a.redactor.redact(response.Header.Get("Location")), captured)
	}
	body := a.capture(captured, cut)
	if body == nil {
		body = []byte("null")
	}
	return fmt.Appendf(nil, `{"status":%d,"body":%s}`, response.StatusCode, body), nil
}

// send sends a request, and returns the response or a failure.
func (w webhookAction) send(ctx context.Context, a *attempt, transport *http.Transport, request *http.Request) (*http.Response, error) {
	once, err := a.sendsOnce(ctx, w.method)
	if err != nil {
		return nil, err
	}
	if !once {
		return w.roundTrip(transport, request)
	}

	response, err := w.roundTripOnce(transport, request, a.BeforeSend)
	if err == nil && a.isStrictOnce() && w.hidesAnswer(response.StatusCode) {
		defer response.Body.Close()
		return nil, Unanswered(w.statusFailure(response, "", ""))
	}
	return response, err
}

// roundTrip sends a request without following redirects.
func (w webhookAction) roundTrip(transport *http.Transport, request *http.Request) (*http.Response, error) {
	response, err := transport.RoundTrip(request)
	if err != nil {
		return nil, w.transportFailure(request.Context(), err)
	}
	return response, nil
}

// request builds the HTTP request.
func (w webhookAction) request(ctx context.Context, a *attempt) (*http.Request, error) {
	vars := a.vars.With("secret", a.secrets())
	address, err := w.url.eval(vars)
	if err != nil {
		return nil, err
	}
	header := http.Header{"User-Agent": {"Hearth/" + a.options.Version}, idempotencyKey: {a.idempotencyKey()}}
	for name, value := range w.headers {
		text, err := value.evalString(vars)
		if err != nil {
			return nil, err
		}
		header.Set(name, oneLine(text, maxCapture)) // event values may contain line breaks
	}
	var body []byte
	var mediaType string
	if w.body != nil {
		body, mediaType, err = encodeBody(w.body, header.Get(contentType), vars)
	} else if methods[w.method] {
		mediaType = jsonType
		body, err = a.defaultPayload(ctx)
	}
	if err != nil {
		return nil, err
	}
	if mediaType != "" && header[contentType] == nil {
		header.Set(contentType, mediaType)
	}
	request, err := http.NewRequestWithContext(ctx, w.method, address, bytes.NewReader(body))
	if err != nil { // its text would quote the URL
		return nil, permanentf(invalidParams, "%s: not a valid URL", w.url.path)
	}
	request.Header = header
	return request, nil
}

// readResponse reads and redacts the start of a response body. A read error only marks
// the body as cut: the status already says whether the request took effect.
func (a *attempt) readResponse(body io.Reader) (captured string, cut bool) {
	limit := maxCapture + a.redactor.longest
	text, err := io.ReadAll(io.LimitReader(body, int64(limit)+1))
	if err != nil || len(text) > limit {
		return a.redactor.redactHead(string(text)), true
	}
	return a.redactor.redact(string(text)), false
}

// outcome classifies a response status.
type outcome int

const (
	outcomeSuccess outcome = iota
	outcomeRetry
	outcomeFail
)

func (w webhookAction) classify(status int) outcome {
	switch {
	case slices.Contains(w.failOn, status):
		return outcomeFail
	case slices.Contains(w.retryOn, status):
		return outcomeRetry
	case status/100 == 2:
		return outcomeSuccess
	case status >= http.StatusInternalServerError, status == http.StatusRequestTimeout, status == http.StatusTooEarly,
		status == http.StatusTooManyRequests:
		return outcomeRetry
	}
	return outcomeFail
}

// statusFailure converts an unsuccessful response.
func (w webhookAction) statusFailure(response *http.Response, location, captured string) error {
	text := fmt.Sprintf("%s returned %d %s", w.url.host, response.StatusCode, http.StatusText(response.StatusCode))
	if location != "" {
		text += ", not following the redirect to " + oneLine(location, maxExcerpt)
	}
	if captured = oneLine(captured, maxExcerpt); captured != "" {
		text += ": " + captured
	}
	f := &Failure{Reason: "http_" + strconv.Itoa(response.StatusCode), Permanent: w.classify(response.StatusCode) == outcomeFail, Err: errors.New(text)}
	if !f.Permanent {
		f.After = retryAfter(response.Header.Get("Retry-After"), time.Now())
	}
	return f
}

// retryAfter parses a Retry-After header, in seconds or as a date. It returns 0 if the
// value is invalid.
func retryAfter(text string, now time.Time) time.Duration {
	text = strings.TrimSpace(text)
	if seconds, err := strconv.ParseUint(text, 10, 31); err == nil {
		return min(time.Duration(seconds)*time.Second, maxRetryAfter)
	}
	at, err := http.ParseTime(text)
	if err != nil {
		return 0
	}
	return min(max(0, at.Sub(now)), maxRetryAfter)
}

// transportFailure converts an error that prevented a response.
func (w webhookAction) transportFailure(ctx context.Context, err error) error {
	if blocked, ok := errors.AsType[*blockedError](err); ok {
		return permanent("address_refused", blocked)
	}
	if untrusted, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return &Failure{Reason: "unreachable", Err: untrustedError(w.url.host, w.url.port, untrusted)}
	}
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return &Failure{Reason: "timeout", Err: fmt.Errorf("the server did not respond: %w", ctx.Err())}
	}
	return &Failure{Reason: "unreachable", Err: fmt.Errorf("%s did not respond: %w", w.url.host, err)}
}

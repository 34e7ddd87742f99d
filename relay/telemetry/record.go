package telemetry

import (
	"cmp"
	"context"
	"log/slog"
	"net/netip"
	"strings"
	"time"

	"hearth/internal/base/cause"
	"hearth/internal/base/escape"
	"hearth/internal/base/lazyregexp"
	"hearth/relay/access"
	"hearth/relay/admin"
	"hearth/relay/protocol"
)

// Limits of a refusal's client input, in bytes.
const (
	maxMethod = 20
	maxPath   = 200
)

// tokenPattern matches the parts of a token, even of one that is mistyped or lacks its prefix.
var tokenPattern = lazyregexp.New(`[0-9a-fA-F]{8,}`)

// escapedQuery matches a query that a client has escaped into its path.
var escapedQuery = lazyregexp.New(`(%3[fF]).+`)

// RefusedEarly records the failure of a client that has sent no request. The code is
// [cause.TLSFailed] or [cause.PairingUnfinished]. Only the log gets err, which may be nil.
func (o *Observer) RefusedEarly(from netip.Addr, r admin.Refusal, err error) {
	r.Action = admin.ActionOther
	o.recordRefusal(context.Background(), access.Client{Remote: from}, r, err)
}

// recordRefusal records a refusal. err is logged and may hold details that the client
// did not receive.
func (o *Observer) recordRefusal(ctx context.Context, v access.Client, r admin.Refusal, err error) {
	o.metrics.refusals.WithLabelValues(string(r.Code)).Inc()

	level := slog.LevelInfo
	switch {
	case isKeylessPage(v, r):
		level = slog.LevelDebug
		v.Space = "" // raises no event and lists no device
		r.Code = protocol.OriginRefused
		r.Folder = false
	case r.Code == cause.TLSFailed:
		level = slog.LevelDebug // any scanner causes these
	case r.Code == protocol.Internal:
		level = slog.LevelError
	case r.Code == protocol.QuotaExceeded:
		_, r.Used, _ = o.store.Quota(v.Space)
	}

	now := time.Now()
	r.Space, r.Client, r.Key = v.Space, clientAddr(v), v.Key
	r.First, r.Last, r.Times = now, now, 1
	r.Cause = cmp.Or(r.Cause, cause.Of(err))

	detail := r.Message
	if err != nil {
		detail = cause.Text(err)
	}
	detail = maskQuotes(detail, r)
	stream := r.Stream // unmasked, so that a later read finds the refusal
	r = o.withoutTokens(ctx, r)
	if !v.Browses() {
		o.fetches.NoteRefusal(stream, r)
	}

	o.logger.LogAttrs(ctx, level, "refusal", slog.String("client", r.Client), slog.String("action", string(r.Action)),
		slog.String("method", r.Method), slog.String("path", r.Path), slog.String("stream", r.Stream),
		slog.String("code", string(r.Code)), slog.String("error", detail))
	o.refusals.add(r)
	o.activity.recordRefusal(now, r)
	o.systemEvents.ReportRefusal(v, string(r.Code), string(r.Action), r.Stream)
	o.changed()
}

// withoutTokens limits the client's input in r, and masks what may be a token in it.
func (o *Observer) withoutTokens(ctx context.Context, r admin.Refusal) admin.Refusal {
	if tokenPattern().MatchString(r.Stream) && !o.namesStream(ctx, r) {
		r.Stream = mask(r.Stream)
	}
	r.Stream = strings.Clone(truncateName(r.Stream))
	r.Message = maskQuotes(r.Message, r)
	r.Method = shorten(mask(r.Method), maxMethod)
	r.Path = shorten(mask(escapedQuery().ReplaceAllString(r.Path, "$1…")), maxPath)
	return r
}

// namesStream reports whether r.Stream is a name and no misplaced token. The window links to such a stream.
func (o *Observer) namesStream(ctx context.Context, r admin.Refusal) bool {
	if r.Folder || r.Hook != "" {
		return true
	}
	if r.Space == "" { // an unknown client must not cause reads
		return false
	}
	states, err := o.store.Heads(ctx, r.Space, []string{r.Stream})
	return err == nil && states[0].Head > 0
}

func mask(text string) string { return tokenPattern().ReplaceAllString(text, "…") }

// maskQuotes masks the credentials in text, and its quotes of what mask hides in the request of r. It keeps other long numbers.
func maskQuotes(text string, r admin.Refusal) string {
	return tokenPattern().ReplaceAllStringFunc(access.Redact(text), func(digits string) string {
		if strings.Contains(r.Path, digits) || strings.Contains(r.Method, digits) {
			return "…"
		}
		return digits
	})
}

// shorten returns at most limit bytes of text, which share no memory with a long request.
func shorten(text string, limit int) string {
	if len(text) > limit {
		return escape.Truncate(text, limit-len("…")) + "…"
	}
	return strings.Clone(text)
}

package discovery

import "time"

const (
	// maxTTL, in seconds, limits how long a record is cached without a goodbye.
	maxTTL = otherTTL
	// goodbyeDelay is how long a record survives its goodbye, so that another owner can
	// renew it (RFC 6762, section 10.1). It is also the minimum age of records removed by
	// a cache flush (section 10.2).
	goodbyeDelay = time.Second
	// maxUnanswered is the number of unanswered queries after which a record is stale. It
	// tolerates the 10% multicast loss of poor Wi-Fi.
	maxUnanswered = 4
	// responseTimeout allows for a responder's delay of up to one second (RFC 6762,
	// section 6).
	responseTimeout = time.Second
	// An active browser queries a record checkAfter its last response, then every
	// checkInterval. A dead service goes stale within 13 seconds. A healthy one responds
	// every five seconds, regardless of the number of browsers.
	checkAfter, checkInterval = 5 * time.Second, 2 * time.Second
	// minQueryInterval is the minimum time between queries for one record (RFC 6762,
	// section 5.2).
	minQueryInterval = time.Second
)

// recordTTL tracks the expiry and refresh state of a cached record.
type recordTTL struct {
	received  time.Time
	ttl       time.Duration
	expires   time.Time
	queries   int // queries since the record was received
	lastQuery time.Time
	withdrawn bool // ended early by a goodbye, flush or network change
	legacy    bool // expires comes from a legacy unicast response
}

func (r recordTTL) alive(now time.Time) bool { return now.Before(r.expires) }

// known reports whether the record was received and not withdrawn. It may have expired.
func (r recordTTL) known(now time.Time) bool {
	return !r.received.IsZero() && (r.alive(now) || !r.withdrawn)
}

// stale reports whether the record has expired or its queries went unanswered.
func (r recordTTL) stale(now time.Time) bool {
	return !r.alive(now) || r.queries >= maxUnanswered && !now.Before(r.responseDeadline())
}

// responseDeadline returns when the last query times out.
func (r recordTTL) responseDeadline() time.Time { return r.lastQuery.Add(responseTimeout) }

// renew restarts the TTL. A ttl of 0 is a goodbye.
func (r *recordTTL) renew(ttl uint32, now time.Time) {
	if ttl == 0 {
		r.expireBy(now.Add(goodbyeDelay))
		return
	}
	*r = recordTTL{received: now, ttl: time.Duration(min(ttl, maxTTL)) * time.Second}
	r.expires = now.Add(r.ttl)
}

// renewLegacy is like renew for a legacy unicast response. Its TTL is short because its
// receiver may miss a goodbye, so it confirms a record but never shortens its life.
func (r *recordTTL) renewLegacy(ttl uint32, now time.Time) {
	if ttl == 0 {
		return
	}

	short := time.Duration(min(ttl, legacyTTL)) * time.Second
	left := r.expires.Sub(now)
	*r = recordTTL{received: now, ttl: max(short, left), legacy: left <= short}
	r.expires = now.Add(r.ttl)
}

func (r *recordTTL) expireBy(at time.Time) {
	if r.expires.After(at) {
		r.expires, r.withdrawn = at, true
	}
}

// refreshAt returns the next refresh time, at 80, 85, 90 or 95% of the TTL (RFC 6762,
// section 5.2). ok is false if none remains.
func (r recordTTL) refreshAt() (at time.Time, ok bool) {
	at = r.received.Add(r.ttl * time.Duration(80+5*r.queries) / 100)
	if earliest := r.lastQuery.Add(minQueryInterval); at.Before(earliest) {
		at = earliest
	}
	return at, r.queries < maxUnanswered && at.Before(r.expires)
}

// checkAt returns the time of the next liveness check. ok is false if none remains.
func (r recordTTL) checkAt(jitter time.Duration) (at time.Time, ok bool) {
	at = r.received.Add(checkAfter + jitter)
	if r.queries > 0 {
		at = r.lastQuery.Add(checkInterval)
	}
	if refresh, ok := r.refreshAt(); ok && refresh.Before(at) {
		at = refresh
	}
	return at, r.queries < maxUnanswered && at.Before(r.expires)
}

// markQueried counts a query. Queries beyond the limit are ignored so that a stale record
// stays stale.
func (r *recordTTL) markQueried(now time.Time) {
	if r.queries < maxUnanswered {
		r.queries, r.lastQuery = r.queries+1, now
	}
}

// observeQuery counts a query seen on the network. One that closely follows another query
// or a response is ignored: it is an echo, or the responder may suppress its answer.
func (r *recordTTL) observeQuery(now time.Time) {
	if now.Sub(r.lastQuery) >= minQueryInterval && now.Sub(r.received) >= minQueryInterval {
		r.markQueried(now)
	}
}

package reflexhttp

import (
	"context"
	"math"
	"net/http"
	"net/url"
	"strconv"

	"hearth/relay/reflex"
)

// Query parameters of a page.
const (
	paramAfterSeq     = "after_seq"
	paramBeforeSeq    = "before_seq"
	paramLimit        = "limit"
	paramLast         = "last"
	paramType         = "type"
	paramResumeCursor = "resume_cursor"
)

// read responds with a page of events (contract, "REST").
func (x *request) read() error {
	q, err := readQuery(x.r.URL.RawQuery)
	if err != nil {
		return err
	}
	ctx := x.r.Context()
	s, err := x.page(ctx, func(ctx context.Context, c reflex.Caller) (reflex.Page, error) {
		return x.handler.options.Service.Read(ctx, c, x.stream, q)
	})
	if err != nil {
		return err
	}
	defer s.release()
	header := x.w.Header()
	if q.Limit == nil || *q.Limit > 0 {
		for _, link := range links(x.r.URL, s.page) {
			header.Add("Link", link)
		}
	}
	if c := s.page.Cursor; c != nil {
		header.Set("Hearth-Cursor", c.String())
	}
	if s.page.Reset != "" {
		header.Set("Hearth-Reset", s.page.Reset)
	}
	err = x.send(http.StatusOK, s.page.Pieces...)
	x.handler.options.Observer.Paged(ctx, x.client, x.ref(), s.page, s.size, s.took, err)
	return nil
}

// readQuery parses the query of a page request. The error is a *reflex.Rejection.
func readQuery(raw string) (reflex.Query, error) {
	q := parseQuery(raw, paramAfterSeq, paramBeforeSeq, paramLimit, paramLast, paramType, paramResumeCursor, paramData)
	filter := reflex.Query{
		After:  q.number(paramAfterSeq, 0, math.MaxInt64),
		Before: q.number(paramBeforeSeq, 1, math.MaxInt64),
		Limit:  q.count(paramLimit),
		Last:   q.count(paramLast),
		Types:  q.values[paramType],
		Cursor: q.cursor(paramResumeCursor),

		WithoutData: q.withoutData(),
	}
	return filter, q.err()
}

// count returns a parameter that says how many events are wanted; nil if it is not
// given.
func (q *query) count(name string) *int {
	if !q.values.Has(name) {
		return nil
	}
	return new(int(q.number(name, 0, reflex.MaxLimit)))
}

// links returns the Link header values (RFC 8288): the next page and, for a request with
// "last", the previous page.
func links(base *url.URL, p reflex.Page) (list []string) {
	if p.Next > 0 {
		list = append(list, link(base, "next", func(v url.Values) {
			if limit := v.Get(paramLast); limit != "" {
				// Continue forward with the same page size.
				v.Set(paramLimit, limit)
				v.Del(paramLast)
				v.Del(paramBeforeSeq)
			}
			v.Del(paramAfterSeq)
			if v.Has(paramResumeCursor) { // keep verifying the client's history
				v.Set(paramResumeCursor, p.Cursor.String())
			} else {
				v.Set(paramAfterSeq, strconv.FormatUint(p.Next, 10))
			}
		}))
	}
	if p.Earlier > 0 {
		list = append(list, link(base, "prev", func(v url.Values) { v.Set(paramBeforeSeq, strconv.FormatUint(p.Earlier, 10)) }))
	}
	return list
}

// link returns a link to base with modified query parameters.
func link(base *url.URL, relation string, change func(url.Values)) string {
	values := base.Query()
	change(values)
	target := url.URL{Path: base.Path, RawPath: base.RawPath, RawQuery: values.Encode()}
	return "<" + target.String() + `>; rel="` + relation + `"`
}

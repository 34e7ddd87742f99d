package eventhttp

import (
	"context"
	"math"
	"net/http"
	"net/url"
	"strconv"

	"hearth/relay/automation"
	"hearth/relay/httpkit"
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

// read responds with a page of events (docs/protocol/events.md, "Reading").
func (x *request) read() error {
	q, err := readQuery(x.r.URL.RawQuery)
	if err != nil {
		return err
	}
	ctx := x.r.Context()
	page, err := x.readPage(func(ctx context.Context, c automation.Caller) (automation.Page, error) {
		return x.handler.options.Service.Read(ctx, c, x.stream, q)
	})
	if err != nil {
		return err
	}
	defer page.Release()
	header := x.w.Header()
	if q.Limit == nil || *q.Limit > 0 {
		for _, link := range links(x.r, page.Value) {
			header.Add("Link", link)
		}
	}
	if c := page.Value.Cursor; c != nil {
		header.Set("Hearth-Cursor", c.String())
	}
	if page.Value.Reset != "" {
		header.Set("Hearth-Reset", page.Value.Reset)
	}
	err = x.send(http.StatusOK, page.Chunks...)
	x.handler.options.Observer.Paged(ctx, x.client, x.ref(), page.Value, page.Size, page.Took, err)
	return nil
}

// readQuery parses the query of a page request. The error is a *automation.Rejection.
func readQuery(raw string) (automation.Query, error) {
	q := parseQuery(raw, paramAfterSeq, paramBeforeSeq, paramLimit, paramLast, paramType, paramResumeCursor, paramData)
	filter := automation.Query{
		After:  q.Uint(paramAfterSeq, 0, 0, math.MaxInt64),
		Before: q.Uint(paramBeforeSeq, 0, 1, math.MaxInt64),
		Limit:  q.count(paramLimit),
		Last:   q.count(paramLast),
		Types:  q.Values[paramType],
		Cursor: q.Cursor(paramResumeCursor),

		WithoutData: q.withoutData(),
	}
	return filter, q.rejection()
}

// links returns the Link header values (RFC 8288): the next page and, for a request with
// "last", the previous page.
func links(r *http.Request, p automation.Page) (list []string) {
	if p.Next > 0 {
		list = append(list, link(r, "next", func(v url.Values) {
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
		list = append(list, link(r, "prev", func(v url.Values) { v.Set(paramBeforeSeq, strconv.FormatUint(p.Earlier, 10)) }))
	}
	return list
}

// link returns a link to the URL of r with modified query parameters.
func link(r *http.Request, relation string, change func(url.Values)) string {
	values := r.URL.Query()
	change(values)
	target := url.URL{Path: r.URL.Path, RawPath: r.URL.RawPath, RawQuery: values.Encode()}
	return "<" + httpkit.PathPrefix(r) + target.String() + `>; rel="` + relation + `"`
}

// readPage calls read within the page budgets; see [httpkit.ReadPage].
func (x *request) readPage(read func(context.Context, automation.Caller) (automation.Page, error)) (*httpkit.Page[automation.Page], error) {
	ctx, o := x.r.Context(), &x.handler.options
	return httpkit.ReadPage(ctx, o.Pages, o.Sending.Share(x.r), func() (automation.Page, [][]byte, error) {
		page, err := read(ctx, callerOf(x.client))
		return page, page.Pieces, err
	}, (*automation.Page).Release)
}

package streamhttp

import (
	"net/http"

	"hearth/relay/httpkit"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// read responds with a page of entries ("Read").
func (x *request) read() error {
	ref, err := x.ref()
	if err != nil {
		return err
	}
	q := httpkit.ParseQuery(x.r.URL.RawQuery, "after", "limit")
	q.AllowPlus = true // as in other v1 relays
	after := q.Cursor("after")
	if after != nil {
		x.after = *after
	}
	limit := q.Uint("limit", protocol.DefaultPageEntries, 1, protocol.MaxPageEntries)
	if err := q.Err(); err != nil {
		return err
	}
	ctx, o := x.r.Context(), &x.handler.options
	read := store.Read{Ref: ref, After: after, Entries: int(limit), Bytes: protocol.MaxPageData}
	page, err := httpkit.ReadPage(ctx, o.Pages, o.Sending.Share(x.r), func() (store.Page, [][]byte, error) {
		p, err := o.Store.Page(ctx, read)
		if err != nil {
			return p, nil, err
		}
		chunks := make([][]byte, 0, 1+len(p.Wire))
		chunks = append(chunks, protocol.AppendPage(nil, p.Stream, p.Epoch, p.Head, p.Count))
		return p, append(chunks, p.Wire...), nil
	}, (*store.Page).Release)
	if err != nil {
		return err
	}
	defer page.Release()
	err = x.send(http.StatusOK, page.Chunks...)
	o.Observer.Read(x.r, x.client, read, page.Value, page.Size, page.Took, err)
	return nil
}

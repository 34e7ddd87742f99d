package streamhttp

import (
	"net/http"

	"hearth/internal/data/seal"
	"hearth/relay/httpkit"
	"hearth/relay/protocol"
	"hearth/relay/store"
)

// joinEntries is the number of entries that even a client that only writes may read: the key
// entry, and the first item, which shows the app. Such a read is no fetch.
const joinEntries = 2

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
	page, err := httpkit.ReadPage(ctx, o.Pages, o.Sending.Share(x.r), func() (store.Page, [][]byte, error) {
		p, err := o.Store.Page(ctx, store.Read{Ref: ref, After: after, Entries: int(limit), Bytes: protocol.MaxPageData})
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
	o.Observer.Read(ctx, x.client, ref, page.Value, page.Size, page.Took, err)

	joining := after == nil && limit <= joinEntries
	keyLookup := x.r.Header.Get(seal.LookupHeader) != ""
	if err == nil && !joining && !keyLookup {
		x.noteFetch(ref, page.Value.Stream, page.Value.Last)
	}
	if after != nil && o.Synced != nil && x.isFolderSync() {
		o.Synced(x.client, ref)
	}
	return nil
}

// noteFetch reports that the client has a stream up to a position.
func (x *request) noteFetch(ref store.Ref, stream protocol.Identity, position uint64) {
	if fetched := x.handler.options.Fetched; fetched != nil && x.isDevice() {
		fetched(x.client.Key, ref, stream, position)
	}
}

// isDevice reports whether the client follows streams. The owner only browses, except that folder
// sync on the relay's computer also sends the owner token.
func (x *request) isDevice() bool { return !x.client.Owner || x.isFolderSync() }

package streamhttp

import (
	"net/http"
	"strings"

	"hearth/relay/httpkit"
	"hearth/relay/protocol"
	"hearth/relay/store/blobstore"
)

// checkBlobs responds with the conditions of blobs.
func (x *request) checkBlobs() error {
	s, err := x.blobStream()
	if err != nil {
		return err
	}

	q := httpkit.ParseQuery(x.r.URL.RawQuery, "ids")
	list, _ := q.One("ids")
	if err := q.Err(); err != nil {
		return err
	}
	if strings.Count(list, ",") >= protocol.MaxCheckBlobs {
		return errorf(protocol.BadRequest, "a check takes at most %d IDs", protocol.MaxCheckBlobs)
	}

	var ids []protocol.BlobID
	for text := range strings.SplitSeq(list, ",") {
		var id protocol.BlobID
		if err := id.UnmarshalText([]byte(text)); err != nil {
			return errorf(protocol.BadRequest, "%v", err)
		}
		ids = append(ids, id)
	}

	o := &x.handler.options
	memory, err := o.Sending.Share(x.r).Reserve(x.r.Context(), blobstore.BufferSize)
	if err != nil {
		return err
	}
	defer memory.Release()

	conditions, err := o.Blobs.CheckBlobs(x.r.Context(), s, ids)
	if err != nil {
		return err
	}
	_ = x.send(http.StatusOK, protocol.Encode(protocol.BlobCheck{Conditions: conditions}))
	return nil
}

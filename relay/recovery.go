package relay

import (
	"errors"
	"net/http"
	"slices"

	"github.com/fxamacker/cbor/v2"

	"hearth/internal/base/cause"
	"hearth/relay/access"
	"hearth/relay/admin"
	"hearth/relay/guard"
	"hearth/relay/protocol"
)

// serveRecovery serves [protocol.RecoveryPath]. The caller sends an error as a refusal.
func (r *Relay) serveRecovery(w http.ResponseWriter, req *http.Request) error {
	if req.Method != http.MethodGet {
		w.Header().Set("Allow", "GET")
		return &guard.RefusedError{Code: protocol.MethodNotAllowed, Message: "this route requires GET"}
	}

	c, _ := access.FromContext(req.Context())

	var answer protocol.Recovery
	if text := req.URL.Query().Get("stream"); text != "" {
		name, err := protocol.ParseName(text)
		if err != nil {
			return &guard.RefusedError{Code: protocol.BadRequest, Message: cause.Text(err)}
		}

		ref := admin.StreamRef{Space: c.Space, Name: string(name)}
		answer, err = r.streamOrigin(req, ref)
		if err != nil {
			return err
		}

		answer.Backup, err = r.service.StreamBackup(req.Context(), ref)
		if err != nil {
			return err
		}
	}

	backups, err := r.service.Backups(req.Context())
	if err != nil {
		return err
	}
	answer.Recipient = backups.Recipient
	answer.ReadOnly = c.Grant.ReadOnly()

	w.Header().Set("Content-Type", protocol.MediaType)
	w.Header().Set("Cache-Control", "no-store")
	_ = cbor.NewEncoder(w).Encode(answer) // fails only if the client is gone
	return nil
}

// streamOrigin returns who wrote the first entry of a stream, and when. A missing stream has no origin.
func (r *Relay) streamOrigin(req *http.Request, ref admin.StreamRef) (protocol.Recovery, error) {
	first, err := r.service.Entries(req.Context(), ref, 2, 1)
	if errors.Is(err, admin.ErrNotFound) {
		return protocol.Recovery{}, nil
	}
	if err != nil || len(first) == 0 {
		return protocol.Recovery{}, err
	}

	keys, err := r.keys.Keys(req.Context())
	if err != nil {
		return protocol.Recovery{}, err
	}

	origin := protocol.Recovery{Created: first[0].WrittenAt.UnixMilli()}
	if i := slices.IndexFunc(keys, func(k admin.Key) bool { return k.ID == first[0].Writer }); i >= 0 {
		origin.Creator = keys[i].Name
	}
	return origin, nil
}

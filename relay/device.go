package relay

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"time"

	"hearth/internal/base/cause"
	"hearth/relay/access"
	"hearth/relay/admin"
	"hearth/relay/adminhttp"
	"hearth/relay/guard"
	"hearth/relay/protocol"
)

var (
	errNotDevice = &access.UnauthorizedError{Reason: "this route requires a device's key"}
	errFirstKey  = &access.ForbiddenError{Reason: "an administrator can revoke itself only with its administrator key: disconnect that computer, or revoke it on the relay"}
)

// SetAddresses sets the HOST:PORT addresses that the relay reports to devices, home network first.
func (r *Relay) SetAddresses(addresses []string) { r.addresses.Store(&addresses) }

// serveDevice serves [admin.DevicePath]. The caller sends an error as a refusal.
func (r *Relay) serveDevice(w http.ResponseWriter, req *http.Request) error {
	c, _ := access.FromContext(req.Context())
	keys, err := r.keys.Keys(req.Context())
	if err != nil {
		return err
	}
	i := slices.IndexFunc(keys, func(k admin.Key) bool { return k.ID == c.Key })
	if i < 0 {
		return errNotDevice
	}

	switch req.Method {
	case http.MethodGet:
		r.keys.NoteVersion(c.Key, req.Header.Get(admin.VersionHeader))
		if name := req.URL.Query().Get(admin.RefusedUserParam); name != "" {
			reason := fmt.Sprintf("user %.64q of the linked computer needs an access key, or an entry in local_users there", name)
			r.streams.Record(req, cause.With(cause.LinkedUser, &access.UnauthorizedError{Reason: reason}))
		}

		w.Header().Set("Content-Type", "application/json")
		w.Header().Set("Cache-Control", "no-store")
		_ = json.NewEncoder(w).Encode(r.deviceStatus(req.Context(), keys[i])) // fails only if the client is gone
	case http.MethodDelete:
		if keys[i].Admin && !c.Owner { // apps hold the access key, not the administrator key
			return errFirstKey
		}
		if err := r.keys.RevokeKey(req.Context(), c.Key); err != nil {
			return err
		}
		w.WriteHeader(http.StatusNoContent)
	default:
		w.Header().Set("Allow", "DELETE, GET")
		return &guard.RefusedError{Code: protocol.MethodNotAllowed, Message: "this route requires GET or DELETE"}
	}
	return nil
}

func (r *Relay) deviceStatus(ctx context.Context, key admin.Key) admin.DeviceStatus {
	report := r.recentProblems().Report()
	s := admin.DeviceStatus{
		Time: time.Now(), KeyID: key.ID, Device: key.Name, Admin: key.Admin, Relay: r.sharing.RelayName(),
		Addresses: []string{}, ServesPages: true, Version: r.options.Version, Revision: adminhttp.Revision,
		Problems: report.Problems, Codes: report.Codes,
	}
	if addresses := r.addresses.Load(); addresses != nil {
		s.Addresses = append(s.Addresses, *addresses...)
	}
	s.BackedUp = r.service.LastBackup()
	r.service.AddWindowHealth(ctx, &s)
	return s
}

package relay

import (
	"context"
	"errors"
	"log/slog"
	"net/netip"
	"os"
	"path/filepath"

	"hearth/internal/base/cause"
	"hearth/internal/connect/pairing"
	"hearth/relay/access"
	"hearth/relay/admin"
	"hearth/relay/datafolder"
	"hearth/relay/httpkit"
	"hearth/relay/maintenance"
	"hearth/relay/sharing"
)

// HasShortCode reports whether code belongs to one of the relay's pairings.
func (r *Relay) HasShortCode(code pairing.ShortCode) bool { return r.sharing.HasShortCode(code) }

// ServerName returns the host name for HTTPS clients: the first name in [Options.TLSCert],
// or else the relay's stable .local name.
func (r *Relay) ServerName() string { return r.certificates.Names()[0] }

// SetName sets the relay name that devices receive. The default is [Options.Name].
func (r *Relay) SetName(name string) { r.sharing.SetRelayName(name) }

func (r *Relay) newSharing() *sharing.Service {
	return sharing.New(sharing.Options{
		RelayID: r.ID(), RelayName: r.options.Name, Certificates: r.certificates, AddKey: r.keys.Pair, Changed: r.hub.Nudge,
		Enabled: r.onNetwork, Unfinished: r.onUnfinishedPairing,
	})
}

func (r *Relay) onUnfinishedPairing(from netip.Addr) {
	if !r.closing.Load() {
		r.observer.RefusedEarly(from, admin.Refusal{Code: cause.PairingUnfinished, Message: "the device sent digits, but asked for no key"}, nil)
	}
}

// onUnusedConnection records a TLS connection without a request, if that may be a failure.
func (r *Relay) onUnusedConnection(h httpkit.Handshake) {
	if r.closing.Load() {
		return
	}
	if code, reason := r.certificates.Diagnose(h); reason != "" {
		r.observer.RefusedEarly(h.Client, admin.Refusal{Code: cause.TLSFailed, Cause: code, Message: reason}, h.Err)
	}
}

func (r *Relay) onNetwork() bool { return r.shared.Load() || r.open.Load() }

// onForwarded reports whether a loopback request for another host counts as a network
// client's. Host can be forged, so it also warns the owner unless every client needs a key.
func (r *Relay) onForwarded(host string) bool {
	if !r.onNetwork() {
		return false
	}
	if !r.requireKeys.Load() {
		r.observer.ReportForwarder(host)
	}
	return true
}

// hostNames returns the accepted Host names that can change at run time.
func (r *Relay) hostNames() []string {
	names := r.certificates.Names()
	if r.options.HostNames != nil {
		names = append(names, r.options.HostNames()...)
	}
	return names
}

// CA returns the PEM certificate of a stopped relay's local CA, creating the CA if needed.
// Errors include those of [OpenReadOnly].
func CA(ctx context.Context, dir string) (_ string, err error) {
	if maintenance.RestoreInterrupted(dir) {
		return "", &UnfinishedError{Dir: dir}
	}
	if _, err := datafolder.FindDatabase(dir); err != nil {
		return "", err
	}

	lockFolder := datafolder.LockDatabase
	if _, err := os.Stat(filepath.Join(dir, datafolder.CAFile)); err == nil { // the folder may be a read-only snapshot
		lockFolder = datafolder.LockDatabaseShared
	}
	lock, err := lockFolder(ctx, dir)
	if err != nil {
		return "", lockError(ctx, dir, err)
	}
	defer func() { err = errors.Join(err, lock.Close()) }()
	certificates, err := openCertificates(dir, "", "")
	if err != nil {
		return "", err
	}
	ca, err := certificates.CA()
	if err != nil {
		return "", err
	}
	return ca.PEM(), nil
}

// openCertificates loads a stopped relay's certificates. The caller holds the lock on dir.
func openCertificates(dir, tlsCert, tlsKey string) (*sharing.Certificates, error) {
	identity, err := access.OpenIdentity(filepath.Join(dir, datafolder.IdentityFile))
	if err != nil {
		return nil, err
	}
	return sharing.OpenCertificates(dir, identity, tlsCert, tlsKey, slog.Default())
}

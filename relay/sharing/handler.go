package sharing

import (
	"context"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"strconv"

	"hearth/internal/base/cause"
	"hearth/internal/connect/certs"
	"hearth/internal/connect/pairing"
	"hearth/relay/access"
	"hearth/relay/access/keyring"
	"hearth/relay/admin"
	"hearth/relay/guard"
	"hearth/relay/protocol"
)

var (
	errWrongCode = cause.With(cause.WrongCode, newRefusal(protocol.Unauthorized, "the pairing code is wrong, expired or already used: check it, or create a new one on the relay"))
	errNeedsLink = newRefusal(protocol.Forbidden, "this code is for an administrator, which only a current version of Hearth can be: update Hearth, or use an ordinary code")
	errTooMany   = newRefusal(protocol.RateLimited, fmt.Sprintf("too many wrong pairing codes: try again in %.0f seconds", failureWindow.Seconds()))
)

func newRefusal(code protocol.Code, message string) error {
	return &guard.RefusedError{Code: code, Message: message}
}

// Handler serves the pairing endpoints and the welcome page, which need no key. It passes
// all other requests to next.
func (s *Service) Handler(next http.Handler, refuse guard.Refuser) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var err error
		switch {
		case r.URL.Path == pairing.Path:
			s.stopAwaiting(access.Anonymous(r).Remote) // a failure now has its own refusal
			err = s.servePair(w, r)
		case r.URL.Path == pairing.ShortPath:
			err = s.serveShortCode(w, r)
		case wantsWelcome(r) && (s.options.Enabled() || access.Anonymous(r).Loopback):
			s.serveWelcome(w, r)
		default:
			next.ServeHTTP(w, r)
		}
		if err != nil {
			refuse(w, r, err)
		}
	})
}

func (s *Service) servePair(w http.ResponseWriter, r *http.Request) error {
	body, err := s.readBody(w, r)
	if err != nil {
		return err
	}

	// Refusals are logged, so they never quote the secret.
	var request pairing.Request
	if json.Unmarshal(body, &request) != nil {
		return newRefusal(protocol.BadRequest, `a pairing request must be a JSON object with the strings "secret" and "name"`)
	}
	if err := keyring.Check(admin.KeyRequest{Name: request.Name}); err != nil {
		return newRefusal(protocol.BadRequest, err.Error())
	}

	key, err := s.redeem(r.Context(), access.Anonymous(r).Remote, request)
	if errors.Is(err, errTooMany) {
		w.Header().Set("Retry-After", strconv.Itoa(int(failureWindow.Seconds())))
	}
	if err != nil {
		return err
	}
	grant := pairing.Grant{
		Key: key.Secret, Name: key.Name, Space: key.Space, Access: string(key.Access),
		RelayID: s.options.RelayID, RelayName: *s.relayName.Load(), AdminKey: key.AdminSecret,
	}
	respond(w, s.options.Certificates.withCA(grant))
	return nil
}

// readBody applies the rules that both pairing endpoints share, and returns the request's body.
func (s *Service) readBody(w http.ResponseWriter, r *http.Request) ([]byte, error) {
	switch {
	case !s.options.Enabled():
		return nil, newRefusal(protocol.Forbidden, cause.Text(errNotShared))
	case r.TLS == nil || r.TLS.ServerName != certs.IdentityName:
		return nil, cause.With(cause.PairingName, newRefusal(protocol.HTTPSRequired, "pairing requires a direct TLS connection with the server name "+certs.IdentityName))
	case r.Method != http.MethodPost:
		w.Header().Set("Allow", http.MethodPost)
		return nil, newRefusal(protocol.MethodNotAllowed, "pairing requires POST")
	}

	body, err := io.ReadAll(io.LimitReader(r.Body, pairing.MaxMessageBytes+1))
	switch {
	case err != nil:
		return nil, &guard.BodyError{Err: err}
	case len(body) > pairing.MaxMessageBytes:
		return nil, &guard.TooLargeError{Limit: pairing.MaxMessageBytes}
	}
	return body, nil
}

func respond(w http.ResponseWriter, message any) {
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	_ = json.NewEncoder(w).Encode(message) // fails only if the client is gone
}

// redeem exchanges a secret for a key. It holds the lock while the key is stored, so that a
// code yields one key and stays valid if storing fails.
func (s *Service) redeem(ctx context.Context, from netip.Addr, request pairing.Request) (keyring.Paired, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.failures.allow(from) {
		return keyring.Paired{}, errTooMany
	}
	for _, o := range s.waiting() {
		if subtle.ConstantTimeCompare([]byte(o.code.Secret()), []byte(request.Secret)) != 1 {
			continue
		}
		if o.Admin && !request.Link {
			return keyring.Paired{}, errNeedsLink
		}
		key, err := s.options.AddKey(context.WithoutCancel(ctx), keyring.Device{
			Name: request.Name, Space: o.Space, Access: o.Access,
			Link: request.Link, Admin: o.Admin, Previous: request.Previous,
		})
		if err != nil {
			return keyring.Paired{}, err
		}
		o.end(admin.PairingDone)
		o.Device = key.Name
		s.options.Changed()
		return key, nil
	}
	s.failures.record(from)
	return keyring.Paired{}, errWrongCode
}

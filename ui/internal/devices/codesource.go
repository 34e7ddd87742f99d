package devices

import (
	"context"
	"errors"

	"hearth/relay/admin"
	"hearth/ui/internal/shell"
)

// codeSource keeps at most one pairing code valid and tracks its state. It makes one call
// at a time, so a code that arrives after the dialog has closed is still cancelled.
type codeSource struct {
	env    *shell.Env
	loader shell.Reloader

	// want is the latest request, and have the one that pairing belongs to. They are
	// compared by identity, so that repeating a request renews the code.
	want, have *admin.PairingRequest
	pairing    admin.Pairing
	err        error
}

func newCodeSource(env *shell.Env, onChange func()) *codeSource {
	s := &codeSource{env: env}
	s.loader = shell.Reloader{RunAsync: env.RunAsync, Prepare: s.prepare, OnDone: func(err error) {
		s.err = err
		onChange()
	}}
	return s
}

// request cancels the current code and creates a new one, unless r is nil.
func (s *codeSource) request(r *admin.PairingRequest) {
	s.want, s.err = r, nil
	s.loader.Reload()
}

// poll updates a waiting code's state or retries a failed request.
func (s *codeSource) poll() {
	if s.want != s.have || s.pairing.State == admin.PairingWaiting {
		s.loader.Reload()
	}
}

// current returns the pairing for the latest request. It is zero until the relay responds.
func (s *codeSource) current() admin.Pairing {
	if s.want != s.have {
		return admin.Pairing{}
	}
	return s.pairing
}

func (s *codeSource) prepare() func(context.Context) (func(), error) {
	want, replace, p := s.want, s.want != s.have, s.pairing
	return func(ctx context.Context) (func(), error) {
		if replace && p.ID != "" {
			if err := s.env.Owner.CancelPairing(ctx, p.ID); err != nil {
				return nil, err
			}
		}
		if want == nil {
			return func() { s.have, s.pairing = nil, admin.Pairing{} }, nil
		}
		var err error
		if replace {
			p, err = s.env.Owner.StartPairing(ctx, *want)
		} else if p, err = s.env.Owner.Pairing(ctx, p.ID); errors.Is(err, admin.ErrNotFound) {
			p, err = admin.Pairing{State: admin.PairingExpired}, nil // the relay has restarted
		}
		return func() { s.have, s.pairing = want, p }, err
	}
}

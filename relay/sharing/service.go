package sharing

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"hearth/internal/base/cause"
	"hearth/internal/base/clock"
	"hearth/internal/connect/pairing"
	"hearth/relay/access"
	"hearth/relay/access/keyring"
	"hearth/relay/admin"
)

// maxWaiting limits the valid codes, because each one improves the odds of a guess.
const maxWaiting = 16

var errNotShared = cause.New(`the relay is not shared`, `turn on sharing in the window, or start it with "hearth serve --share"`)

// Options configures a [Service]. All fields are required.
type Options struct {
	RelayID      string
	RelayName    string
	Certificates *Certificates
	Enabled      func() bool // reports whether the relay accepts network clients
	AddKey       func(context.Context, keyring.Device) (keyring.Paired, error)
	Changed      func()           // must not block
	Unfinished   func(netip.Addr) // receives a device that has not finished pairing in time
}

// Service implements [admin.Sharing]. Pairing codes exist only in memory.
type Service struct {
	options   Options
	relayName atomic.Pointer[string]

	mu       sync.Mutex
	offers   map[string]*offer // by ID
	failures failureLimiter
	awaited  map[netip.Addr]*time.Timer // the devices that have sent digits
}

// offer is a pairing code that the owner has created.
type offer struct {
	admin.Pairing
	code    pairing.Code
	created time.Time     // on the monotonic clock
	creator *access.Grant // of the administrator who created the code; nil for the owner

	short    pairing.ShortCode // valid while Pairing.ShortCode is set
	attempts int               // requests that the short code has answered
}

// New returns a service without pairing codes.
func New(o Options) *Service {
	s := &Service{options: o, offers: make(map[string]*offer), awaited: make(map[netip.Addr]*time.Timer)}
	s.SetRelayName(o.RelayName)
	return s
}

// SetRelayName sets the name that pairing devices receive.
func (s *Service) SetRelayName(name string) { s.relayName.Store(&name) }

// RelayName returns the name that devices receive.
func (s *Service) RelayName() string { return *s.relayName.Load() }

// ShareInfo implements [admin.Sharing]. It leaves the addresses to the program.
func (s *Service) ShareInfo(context.Context) (admin.ShareInfo, error) {
	ca, err := s.options.Certificates.CA()
	if err != nil {
		return admin.ShareInfo{}, err
	}
	return admin.ShareInfo{CA: ca.PEM(), Pin: s.options.Certificates.pin()}, nil
}

// StartPairing implements [admin.Sharing].
func (s *Service) StartPairing(ctx context.Context, request admin.PairingRequest) (admin.Pairing, error) {
	space, level := cmp.Or(request.Space, access.DefaultSpace), cmp.Or(request.Access, admin.AccessWrite)
	if err := keyring.Check(admin.KeyRequest{Name: "device", Space: space, Access: level}); err != nil {
		return admin.Pairing{}, err
	}
	if request.Admin && level == admin.AccessRead {
		return admin.Pairing{}, errors.New("an administrator can change everything, so it cannot be read-only")
	}
	code, err := pairing.NewCode(s.options.RelayID)
	if err != nil {
		return admin.Pairing{}, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.options.Enabled() {
		return admin.Pairing{}, errNotShared
	}
	if len(s.waiting()) >= maxWaiting {
		return admin.Pairing{}, fmt.Errorf("%d pairing codes are already waiting: use one, or wait until one expires", maxWaiting)
	}
	maps.DeleteFunc(s.offers, func(_ string, o *offer) bool { return time.Since(o.created) > 2*pairing.CodeLifetime })
	if previous := s.shortCodeOffer(); previous != nil {
		s.endShortCode(previous, admin.ShortCodeSuperseded)
	}

	short := pairing.NewShortCode()
	p := admin.Pairing{
		ID: rand.Text(), Code: code.String(), ShortCode: short.String(), Space: space, Access: level, Admin: request.Admin,
		Expires: clock.Now().Add(pairing.CodeLifetime), State: admin.PairingWaiting,
	}
	creator, _ := access.FromContext(ctx)
	s.offers[p.ID] = &offer{Pairing: p, code: code, short: short, created: time.Now(), creator: creator.Grant}
	return p, nil
}

// Pairing implements [admin.Sharing].
func (s *Service) Pairing(_ context.Context, id string) (admin.Pairing, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	o := s.offers[id]
	if o == nil {
		return admin.Pairing{}, admin.ErrNotFound
	}
	o.expire()
	return o.Pairing, nil
}

// CancelPairing implements [admin.Sharing].
func (s *Service) CancelPairing(_ context.Context, id string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.offers, id)
	return nil
}

// CancelIfDisabled invalidates all codes if the relay no longer accepts network clients.
func (s *Service) CancelIfDisabled() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.options.Enabled() {
		clear(s.offers)
	}
}

// waiting returns the offers that can be redeemed. The caller must hold s.mu.
func (s *Service) waiting() (offers []*offer) {
	for _, o := range s.offers {
		o.expire()
		if o.State == admin.PairingWaiting {
			offers = append(offers, o)
		}
	}
	return offers
}

// expire ends an offer that is overdue, or whose creator is no longer an administrator. It
// checks both clocks: the monotonic clock stops during sleep, and the wall clock can be set back.
func (o *offer) expire() {
	valid := time.Since(o.created) < pairing.CodeLifetime && clock.Now().Before(o.Expires) && o.creator.Err() == nil
	if !valid && o.State == admin.PairingWaiting {
		o.end(admin.PairingExpired)
	}
}

// end sets the final state of an offer. The short code ends with the offer.
func (o *offer) end(state admin.PairingState) {
	o.State = state
	o.ShortCode = ""
	o.ShortCodeEnd = ""
}

package sharing

import (
	"encoding/json"
	"net/http"

	"hearth/internal/base/cause"
	"hearth/internal/connect/pairing"
	"hearth/relay/access"
	"hearth/relay/admin"
	"hearth/relay/protocol"
)

// maxAttempts limits the requests that a short code answers. The relay cannot tell a wrong guess
// from a right one, so every request counts. Ten guesses succeed with odds of one in ten million.
const maxAttempts = 10

var errShortCodeEnded = cause.With(cause.WrongCode, newRefusal(protocol.Unauthorized,
	"the pairing code is wrong, or its digits were replaced or tried too often: enter the long code, or create a new code on the relay"))

func (s *Service) serveShortCode(w http.ResponseWriter, r *http.Request) error {
	body, err := s.readBody(w, r)
	if err != nil {
		return err
	}

	var request pairing.ShortRequest
	if json.Unmarshal(body, &request) != nil {
		return newRefusal(protocol.BadRequest, `a request for the long code must be a JSON object with the base64 strings "session_id" and "share"`)
	}
	if err := request.Validate(); err != nil {
		return newRefusal(protocol.BadRequest, err.Error())
	}

	short, code, err := s.takeAttempt()
	if err != nil {
		return err
	}
	response, err := short.Seal(s.options.RelayID, request, code)
	if err != nil {
		return err
	}
	s.awaitDevice(access.Anonymous(r).Remote)
	respond(w, response)
	return nil
}

// takeAttempt counts a request against the valid short code, and returns both codes of its offer.
func (s *Service) takeAttempt() (pairing.ShortCode, pairing.Code, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	o := s.shortCodeOffer()
	switch {
	case o == nil && len(s.waiting()) > 0:
		return pairing.ShortCode{}, pairing.Code{}, errShortCodeEnded
	case o == nil:
		return pairing.ShortCode{}, pairing.Code{}, errWrongCode
	}

	o.attempts++
	if o.attempts == maxAttempts {
		s.endShortCode(o, admin.ShortCodeExhausted)
	}
	return o.short, o.code, nil
}

// HasShortCode reports whether short is the valid short code. It counts no attempt, so it must
// not be reachable from the network.
func (s *Service) HasShortCode(short pairing.ShortCode) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	o := s.shortCodeOffer()
	return o != nil && o.short == short
}

// shortCodeOffer returns the only offer that has a valid short code, or nil. The caller must hold s.mu.
func (s *Service) shortCodeOffer() *offer {
	for _, o := range s.waiting() {
		if o.ShortCode != "" {
			return o
		}
	}
	return nil
}

// endShortCode ends the short code of an offer that keeps waiting. The caller must hold s.mu.
func (s *Service) endShortCode(o *offer, reason admin.ShortCodeEnd) {
	o.ShortCode = ""
	o.ShortCodeEnd = reason
	s.options.Changed()
}

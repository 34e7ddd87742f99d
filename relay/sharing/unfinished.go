package sharing

import (
	"net/netip"
	"time"
)

// pairingTime is how long a device has from sending the digits to asking for its key. It needs under a second.
const pairingTime = time.Minute

// awaitDevice reports a device that has sent digits, unless it asks for a key in time. Only the device
// learns that its digits were wrong, so its silence is all that the relay sees.
func (s *Service) awaitDevice(from netip.Addr) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.awaited[from] != nil {
		return
	}

	s.awaited[from] = time.AfterFunc(pairingTime, func() {
		s.stopAwaiting(from)
		s.options.Unfinished(from)
	})
}

// stopAwaiting ends the wait for a device.
func (s *Service) stopAwaiting(from netip.Addr) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if timer := s.awaited[from]; timer != nil {
		timer.Stop()
		delete(s.awaited, from)
	}
}

// Package wake sends coalesced change signals on buffered channels.
package wake

// Send signals c without blocking. It does nothing if a signal is already pending.
func Send(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

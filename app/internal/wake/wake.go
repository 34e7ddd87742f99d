// Package wake sends coalesced change signals on buffered channels.
package wake

// Send signals c without blocking. Pending signals are coalesced.
func Send(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

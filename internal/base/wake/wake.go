// Package wake wakes a goroutine that waits on a channel.
package wake

// Signal sends on the buffered channel c without blocking. Pending signals are coalesced.
func Signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

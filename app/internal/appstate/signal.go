package appstate

// Signal sends on the buffered channel c without blocking. Pending signals are coalesced.
func Signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

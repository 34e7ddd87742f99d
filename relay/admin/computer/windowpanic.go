package computer

// WindowPanic is the error of a window whose toolkit has panicked. The process cannot show a window
// again, but the relay is unharmed.
type WindowPanic struct {
	Err error

	// Notify shows a desktop notification without the toolkit's loop. It can block.
	Notify func(title, text string) error
}

func (e *WindowPanic) Error() string { return "the window has crashed: " + e.Err.Error() }
func (e *WindowPanic) Unwrap() error { return e.Err }

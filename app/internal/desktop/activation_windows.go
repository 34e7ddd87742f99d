package desktop

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"golang.org/x/sys/windows"

	"hearth/internal/base/durable"
	"hearth/internal/base/wake"
)

var allowSetForegroundWindow = windows.NewLazySystemDLL("user32.dll").NewProc("AllowSetForegroundWindow")

// activationListener receives activation requests through a named event.
type activationListener struct {
	event   windows.Handle
	closed  atomic.Bool
	waiting sync.WaitGroup
}

// listenForActivation signals activated after each request r.
func listenForActivation(folder string, r request, activated chan struct{}) (*activationListener, error) {
	name, err := eventName(folder, r)
	if err != nil {
		return nil, err
	}
	event, err := windows.CreateEvent(nil, 0, 0, name)
	if event == 0 { // an event that already exists is usable
		return nil, err
	}
	l := &activationListener{event: event}
	l.waiting.Go(func() {
		for {
			if _, err := windows.WaitForSingleObject(event, windows.INFINITE); err != nil || l.closed.Load() {
				return
			}
			wake.Signal(activated)
		}
	})
	return l, nil
}

// Close deletes the event.
func (l *activationListener) Close() error {
	if l.closed.Swap(true) {
		return nil
	}
	err := windows.SetEvent(l.event)
	l.waiting.Wait()
	return errors.Join(err, windows.CloseHandle(l.event))
}

// activate sends a request to the process that has the window lock of a data folder.
func activate(folder string, r request) error {
	name, err := eventName(folder, r)
	if err != nil {
		return err
	}
	event, err := windows.OpenEvent(windows.EVENT_MODIFY_STATE, false, name)
	if err != nil {
		return err
	}
	defer windows.CloseHandle(event)
	// Without this permission, the other process can only flash its taskbar button.
	const anyProcess = 0xffffffff
	_, _, _ = allowSetForegroundWindow.Call(anyProcess)
	return windows.SetEvent(event)
}

// eventName names the event of a request and a data folder within the user's login session.
func eventName(folder string, r request) (*uint16, error) {
	folder, err := durable.EvalSymlinks(folder) // also normalizes case and short names
	if err != nil {
		return nil, err
	}

	name := fmt.Sprintf(`Local\hearth-%x-%s`, sha256.Sum256([]byte(folder)), r)
	return windows.UTF16PtrFromString(name)
}

//go:build x11 && linux && !ci

package platform

/*
#cgo pkg-config: x11
#include <X11/Xlib.h>

static int hearthPending(void *display) { return XPending(display); }
static int hearthConnection(void *display) { return ConnectionNumber((Display *)display); }
*/
import "C"

import (
	"log/slog"
	"os"
	"syscall"
	"time"
	"unsafe"

	"fyne.io/fyne/v2"
	"github.com/go-gl/glfw/v3.4/glfw"
	"golang.org/x/sys/unix"

	"hearth/internal/base/wake"
)

// Start enables the throttle. Call it before queuing any update, and call end after the
// render loop has stopped.
//
// An endless animation serves as the frame hook: Fyne ticks it between event handling and
// drawing, and runs the work it queues between frames.
func (t *RenderThrottle) Start() (end func()) {
	t.wake = make(chan struct{}, 1)
	var server *xServer
	frames := fyne.NewAnimation(time.Hour, func(float32) {
		t.frameStarted()
		fyne.Do(t.waitForEvent)
	})
	frames.RepeatCount = fyne.AnimationRepeatForever
	fyne.CurrentApp().Lifecycle().SetOnStarted(func() { // Fyne has connected to the display
		var err error
		if server, err = watchServer(unsafe.Pointer(glfw.GetX11Display())); err != nil {
			slog.Warn("cannot throttle rendering", "err", err)
			return
		}
		t.wait = server.wait
		frames.Start()
	})
	return func() {
		if server != nil {
			_ = server.connection.Close()
		}
	}
}

// xServer is Fyne's connection to the X server. The wait happens in Go, not in GLFW: a
// thread blocked in C keeps the runtime's sysmon awake for 10 ms each time, which costs
// half of the savings.
type xServer struct {
	display    unsafe.Pointer
	connection *os.File
	sent       chan struct{} // signals that data may have arrived
}

func watchServer(display unsafe.Pointer) (*xServer, error) {
	// Duplicate the descriptor so that closing the file leaves Xlib's open.
	fd, err := unix.FcntlInt(uintptr(C.hearthConnection(display)), unix.F_DUPFD_CLOEXEC, 0)
	if err != nil {
		return nil, os.NewSyscallError("fcntl", err)
	}
	s := &xServer{display, os.NewFile(uintptr(fd), "display"), make(chan struct{}, 1)}
	connection, err := s.connection.SyscallConn()
	if err != nil {
		return nil, err
	}
	go s.watch(connection)
	return s, nil
}

// watch signals when the connection is readable, until it is closed. Xlib does the reading.
func (s *xServer) watch(connection syscall.RawConn) {
	_ = connection.Read(func(uintptr) bool {
		wake.Signal(s.sent)
		return false // keep watching
	})
}

// wait implements the wait function of RenderThrottle.
func (s *xServer) wait(limit time.Duration, woken <-chan struct{}) (event bool) {
	timer := time.NewTimer(limit)
	defer timer.Stop()
	for C.hearthPending(s.display) == 0 {
		select {
		case <-s.sent: // may be a reply, not an event
		case <-woken:
			return false
		case <-timer.C:
			return false
		}
	}
	return true
}

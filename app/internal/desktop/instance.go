// Package desktop opens the single window of a data folder and connects it to a relay.
package desktop

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"path/filepath"
	"strings"
	"time"

	"github.com/gofrs/flock"

	"hearth/app/internal/wake"
	"hearth/relay"
	"hearth/relay/durable"
)

const (
	lockName        = "window.lock"
	activateRequest = "show\n"
	activateReply   = "shown\n"

	// activateTimeout limits the exchange between the two local processes.
	activateTimeout = 2 * time.Second
)

// errWindowOpen reports that a data folder already has a window.
var errWindowOpen = errors.New("another Hearth window is open on this data folder")

// instance holds the window lock of a data folder and listens for activation requests
// from later starts.
type instance struct {
	lock      *flock.Flock
	socket    *instanceSocket
	listener  net.Listener
	activated chan struct{}
	done      chan struct{}
}

// acquireInstance creates the data folder if needed, takes its window lock and starts
// listening. It returns errWindowOpen if the lock is held and a *relay.FolderError if the
// folder is unusable.
func acquireInstance(folder string) (_ *instance, err error) {
	if err := durable.MakeFolder(folder); err != nil {
		return nil, &relay.FolderError{Dir: folder, Err: err}
	}
	lock := flock.New(filepath.Join(folder, lockName), flock.SetPermissions(0o600))
	locked, err := lock.TryLock()
	if err != nil {
		return nil, &relay.FolderError{Dir: folder, Err: err}
	}
	if !locked {
		return nil, errors.Join(errWindowOpen, lock.Close())
	}
	defer func() {
		if err != nil {
			err = errors.Join(fmt.Errorf("cannot create the single-instance socket: %w", err), lock.Close())
		}
	}()
	socket, err := newInstanceSocket(folder)
	if err != nil {
		return nil, err
	}
	l, err := net.Listen("unix", socket.path)
	if err != nil {
		return nil, errors.Join(err, socket.remove())
	}
	inst := &instance{lock, socket, l, make(chan struct{}, 1), make(chan struct{})}
	go inst.run()
	return inst, nil
}

// Activated returns a channel that is signaled after one or more activation requests.
func (inst *instance) Activated() <-chan struct{} { return inst.activated }

// Close removes the socket and releases the lock.
func (inst *instance) Close() error {
	err := inst.listener.Close()
	<-inst.done
	return errors.Join(err, inst.socket.remove(), inst.lock.Close())
}

func (inst *instance) run() {
	defer close(inst.done)
	for {
		conn, err := inst.listener.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil {
			// Most likely out of file descriptors, which is temporary.
			time.Sleep(activateTimeout)
			continue
		}
		inst.handle(conn)
	}
}

// handle serves one request. The deadline makes it safe to serve clients sequentially.
func (inst *instance) handle(conn net.Conn) {
	defer conn.Close()
	if conn.SetDeadline(time.Now().Add(activateTimeout)) != nil {
		return
	}
	request := make([]byte, len(activateRequest))
	if _, err := io.ReadFull(conn, request); err != nil || string(request) != activateRequest {
		return
	}
	wake.Send(inst.activated)
	// The window is activated even if the client has disconnected.
	_, _ = io.WriteString(conn, activateReply)
}

// activate asks the window of a data folder to show itself.
func activate(folder string) error {
	path, err := socketPath(folder)
	if err != nil {
		return err
	}
	conn, err := net.DialTimeout("unix", path, activateTimeout)
	if err != nil {
		return err
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(activateTimeout)); err != nil {
		return err
	}
	if _, err := io.WriteString(conn, activateRequest); err != nil {
		return err
	}
	reply, err := bufio.NewReader(io.LimitReader(conn, int64(len(activateReply)))).ReadString('\n')
	if err != nil {
		return err
	}
	if reply != activateReply {
		return fmt.Errorf("unexpected reply from the window: %q", strings.TrimSpace(reply))
	}
	return nil
}

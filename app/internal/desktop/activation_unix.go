//go:build unix

package desktop

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"time"

	"hearth/internal/wake"
)

const (
	activateRequest = "show\n"
	activateReply   = "shown\n"

	// activateTimeout limits the exchange between the two local processes.
	activateTimeout = 2 * time.Second
)

// activationListener receives activation requests on a Unix socket.
type activationListener struct {
	socket    *instanceSocket
	listener  net.Listener
	activated chan struct{}
	done      chan struct{}
}

// listenForActivation signals activated after each request.
func listenForActivation(folder string, activated chan struct{}) (*activationListener, error) {
	socket, err := newInstanceSocket(folder)
	if err != nil {
		return nil, err
	}
	listener, err := net.Listen("unix", socket.path)
	if err != nil {
		return nil, errors.Join(err, socket.remove())
	}
	l := &activationListener{socket, listener, activated, make(chan struct{})}
	go l.run()
	return l, nil
}

// Close removes the socket.
func (l *activationListener) Close() error {
	err := l.listener.Close()
	<-l.done
	return errors.Join(err, l.socket.remove())
}

func (l *activationListener) run() {
	defer close(l.done)
	for {
		conn, err := l.listener.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil {
			// Most likely out of file descriptors, which is temporary.
			time.Sleep(activateTimeout)
			continue
		}
		l.handle(conn)
	}
}

// handle serves one request. The deadline makes it safe to serve clients sequentially.
func (l *activationListener) handle(conn net.Conn) {
	defer conn.Close()
	if conn.SetDeadline(time.Now().Add(activateTimeout)) != nil {
		return
	}
	request := make([]byte, len(activateRequest))
	if _, err := io.ReadFull(conn, request); err != nil || string(request) != activateRequest {
		return
	}
	wake.Signal(l.activated)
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

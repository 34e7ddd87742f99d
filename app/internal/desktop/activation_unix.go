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

	"hearth/internal/base/wake"
)

const (
	// activateReply confirms any request.
	activateReply = "shown\n"

	// activateTimeout limits the exchange between the two local processes.
	activateTimeout = 2 * time.Second
)

// activationListener receives activation requests on a Unix socket.
type activationListener struct {
	socket    *instanceSocket
	listener  net.Listener
	request   request
	activated chan struct{}
	done      chan struct{}
}

// listenForActivation signals activated after each request r, and refuses any other.
func listenForActivation(folder string, r request, activated chan struct{}) (*activationListener, error) {
	socket, err := newInstanceSocket(folder)
	if err != nil {
		return nil, err
	}
	listener, err := net.Listen("unix", socket.path)
	if err != nil {
		return nil, errors.Join(err, socket.remove())
	}
	l := &activationListener{socket: socket, listener: listener, request: r, activated: activated, done: make(chan struct{})}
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
	got := make([]byte, len(l.request.line()))
	if _, err := io.ReadFull(conn, got); err != nil || string(got) != l.request.line() {
		return
	}
	wake.Signal(l.activated)
	// The window is activated even if the client has disconnected.
	_, _ = io.WriteString(conn, activateReply)
}

// line returns r as it is sent.
func (r request) line() string { return string(r) + "\n" }

// activate sends a request to the process that has the window lock of a data folder.
func activate(folder string, r request) error {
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
	if _, err := io.WriteString(conn, r.line()); err != nil {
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

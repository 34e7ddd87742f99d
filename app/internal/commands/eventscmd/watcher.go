package eventscmd

import (
	"context"
	"time"

	"github.com/coder/websocket"

	"hearth/app/internal/attach"
	"hearth/internal/base/wake"
)

// maxQuiet limits a wait, in case the connection has died without a notice.
const maxQuiet = time.Minute

// watcher waits for changes of a stream. It uses the WebSocket, because the long poll of
// protocol v1 does not serve the stream of system events.
type watcher struct {
	relay  *attach.Client
	stream string

	conn    *websocket.Conn // nil while disconnected
	changed chan struct{}   // closed when conn ends
}

// wait returns when the stream may have changed since the previous call returned.
func (w *watcher) wait(ctx context.Context) error {
	if w.conn == nil {
		return w.connect(ctx)
	}

	select {
	case <-ctx.Done():
	case <-time.After(maxQuiet):
	case _, connected := <-w.changed:
		if !connected {
			w.close()
			time.Sleep(attach.MinBackoff)
		}
	}
	return ctx.Err()
}

func (w *watcher) connect(ctx context.Context) error {
	f := &follower{relay: w.relay, stream: w.stream, once: true, withoutData: true, fromHead: true}
	conn, err := f.reconnect(ctx)
	if err != nil {
		return attach.UserError(err)
	}

	w.conn = conn
	w.changed = make(chan struct{}, 1)
	go signalFrames(context.WithoutCancel(ctx), conn, w.changed) // canceling a read would skip the close frame
	return nil
}

// signalFrames discards the frames of conn and signals them, until conn ends.
func signalFrames(ctx context.Context, conn *websocket.Conn, changed chan<- struct{}) {
	defer close(changed)
	for {
		if _, _, err := conn.Read(ctx); err != nil {
			return
		}

		wake.Signal(changed)
	}
}

func (w *watcher) close() {
	if w.conn != nil {
		_ = w.conn.Close(websocket.StatusNormalClosure, "") // the peer may have disconnected
		w.conn = nil
	}
}

package link

import (
	"context"
	"net"
	"net/http/httptrace"

	"hearth/discovery/locate"
	"hearth/internal/base/wake"
	"hearth/internal/connect/localuser"
)

// connKey is the context key of a request's local [net.Conn].
type connKey struct{}

func withConn(ctx context.Context, conn net.Conn) context.Context {
	return context.WithValue(localuser.ConnContext(ctx, conn), connKey{}, conn)
}

// watchUpload returns a context for forwarding a large body. It ends as soon as the app resets its
// connection, and the megabytes in the sockets' buffers are then discarded. The server would notice
// the reset only after it has read them all. The caller must cancel ctx.
func watchUpload(ctx context.Context) context.Context {
	app := ctx.Value(connKey{}).(net.Conn)
	ctx, cancel := context.WithCancel(ctx)
	go func() {
		defer cancel()
		for ctx.Err() == nil {
			// An empty write sends nothing, but fails after a reset.
			if _, err := app.Write(nil); err != nil {
				return
			}
			wake.Sleep(ctx, sampleInterval)
		}
	}()

	// The connection may carry a WebSocket next, whose last messages must arrive.
	var relay net.Conn
	return httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		GotConn: func(info httptrace.GotConnInfo) {
			relay = info.Conn
			locate.ResetOnClose(relay, true)
		},
		GotFirstResponseByte: func() { locate.ResetOnClose(relay, false) },
	})
}

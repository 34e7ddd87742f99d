package main

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"

	"hearth/relay/protocol"
)

// entryBytes is the size of a typical sealed entry.
const entryBytes = 256

// batchSize is the number of entries per request.
const batchSize = 1000

// appendRequest returns a request that appends one batch.
func appendRequest(stream string) []byte {
	data := make([][]byte, batchSize)
	for i := range data {
		data[i] = make([]byte, entryBytes)
	}
	body := protocol.Batch{Epoch: 1, Entries: protocol.NewEntries(data...)}.Append(nil)

	const format = "POST /v1/streams/%s/entries HTTP/1.1\r\nHost: localhost\r\nContent-Type: %s\r\nContent-Length: %d\r\n\r\n%s"
	return fmt.Appendf(nil, format, stream, protocol.MediaType, len(body), body)
}

// writer sends the same request repeatedly.
type writer struct {
	conn    net.Conn
	in      *bufio.Reader
	request []byte
}

func newWriter(address string, request []byte) (*writer, error) {
	conn, err := net.Dial("tcp", address)
	if err != nil {
		return nil, err
	}
	return &writer{conn, bufio.NewReader(conn), request}, nil
}

func (w *writer) write() error {
	if _, err := w.conn.Write(w.request); err != nil {
		return err
	}
	resp, err := http.ReadResponse(w.in, nil)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("append failed: %s", resp.Status)
	}
	_, err = io.Copy(io.Discard, resp.Body)
	return err
}

// fill repeats a request until it has written the given number of entries.
func fill(ctx context.Context, address string, request []byte, entries int) error {
	w, err := newWriter(address, request)
	if err != nil {
		return err
	}
	defer w.conn.Close()
	for range entries / batchSize {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if err := w.write(); err != nil {
			return err
		}
	}
	return nil
}

package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"sync"
	"time"

	"hearth/relay/protocol"
)

// entryBytes is the size of a typical sealed entry.
const entryBytes = 256

// appendRequest returns a request that appends one batch.
func appendRequest(stream string, entries int) []byte {
	data := make([][]byte, entries)
	for i := range data {
		data[i] = make([]byte, entryBytes)
	}
	body := protocol.Batch{Epoch: 1, Entries: protocol.NewEntries(data...)}.Append(nil)
	return fmt.Appendf(nil, "POST /v1/streams/%s/entries HTTP/1.1\r\nHost: localhost\r\nContent-Type: %s\r\nContent-Length: %d\r\n\r\n%s",
		stream, protocol.MediaType, len(body), body)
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

// flood appends as fast as possible, with one stream per writer, and returns the appends
// per second.
func flood(ctx context.Context, address string, writers int, duration time.Duration) (float64, error) {
	counts, errs := make([]int, writers), make([]error, writers)
	start := time.Now()
	var group sync.WaitGroup
	for i := range writers {
		group.Go(func() {
			counts[i], errs[i] = appendLoop(ctx, address, fmt.Sprintf("stream-%d", i), 0, duration)
		})
	}
	group.Wait()
	total := 0
	for _, n := range counts {
		total += n
	}
	return float64(total) / time.Since(start).Seconds(), errors.Join(errs...)
}

// appendLoop appends at most one entry per interval for the given duration and returns
// the count.
func appendLoop(ctx context.Context, address, stream string, interval, duration time.Duration) (count int, err error) {
	w, err := newWriter(address, appendRequest(stream, 1))
	if err != nil {
		return 0, err
	}
	defer w.conn.Close()
	for start := time.Now(); time.Since(start) < duration; count++ {
		if ctx.Err() != nil {
			return count, ctx.Err()
		}
		time.Sleep(time.Until(start.Add(time.Duration(count) * interval)))
		if err := w.write(); err != nil {
			return count, err
		}
	}
	return count, nil
}

// fill writes the given number of entries to a stream.
func fill(ctx context.Context, address, stream string, entries int) error {
	const batch = 1000
	w, err := newWriter(address, appendRequest(stream, batch))
	if err != nil {
		return err
	}
	defer w.conn.Close()
	for range entries / batch {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if err := w.write(); err != nil {
			return err
		}
	}
	return nil
}

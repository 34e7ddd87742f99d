package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"time"
)

// timeBareSocket sends size bytes over the line on a new TCP connection, which the second
// computer dials. It returns the time from the dial until the last byte has arrived.
func timeBareSocket(ctx context.Context, d direction, size int) (time.Duration, error) {
	listener, err := net.Listen("tcp", "10.0.1.2:0")
	if err != nil {
		return 0, err
	}
	defer listener.Close()

	content := make([]byte, size)
	start := time.Now()
	far, err := dialFromFar(ctx, "tcp", listener.Addr().String())
	if err != nil {
		return 0, err
	}
	defer far.Close()

	// An upload starts before Accept, which returns half a round trip after the dial.
	farDone := make(chan error, 1)
	go func() { farDone <- sendOrReceive(ctx, far, d == upload, content) }()

	near, err := listener.Accept()
	if err != nil {
		return 0, err
	}
	defer near.Close()

	err = sendOrReceive(ctx, near, d == download, content)
	err = errors.Join(err, <-farDone)
	if err != nil {
		return 0, fmt.Errorf("bare socket: %w", err)
	}
	return time.Since(start), nil
}

// sendOrReceive writes content, or reads as many bytes. It closes conn if ctx ends first.
func sendOrReceive(ctx context.Context, conn net.Conn, send bool, content []byte) error {
	stop := context.AfterFunc(ctx, func() { conn.Close() })
	defer stop()

	if send {
		_, err := conn.Write(content)
		return err
	}

	_, err := io.CopyN(io.Discard, conn, int64(len(content)))
	return err
}

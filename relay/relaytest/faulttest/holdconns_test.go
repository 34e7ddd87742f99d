package faulttest_test

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

// envHoldConns makes the test binary run holdConnections against an address.
const envHoldConns = "HEARTH_TEST_BESIEGE"

const (
	// idleClients complete one request and keep their connection.
	idleClients = 5_000

	// slowClients never finish their headers. Half send a byte per second; the others
	// stall.
	slowClients = 5_000
)

// holdConnections opens the idle and slow connections. It prints "held" when all are open
// and "dropped" when the relay has closed the slow ones. When stdin closes, it checks
// that the idle ones still work.
func holdConnections(address string) error {
	var idle []net.Conn
	for range idleClients {
		c, err := net.Dial("tcp", address)
		if err != nil {
			return err
		}
		if err := checkHealth(c); err != nil {
			return err
		}
		idle = append(idle, c)
	}
	var slow sync.WaitGroup
	var dropped atomic.Int64
	for i := range slowClients {
		c, err := net.Dial("tcp", address)
		if err != nil {
			return err
		}
		if _, err := io.WriteString(c, "GET /health HTTP/1.1\r\nHost: local"); err != nil {
			return err
		}
		slow.Go(func() {
			if _, err := io.Copy(io.Discard, c); err == nil || !errors.Is(err, os.ErrDeadlineExceeded) {
				dropped.Add(1)
			}
		})
		if i%2 == 0 {
			go func() {
				for err := error(nil); err == nil; time.Sleep(time.Second) {
					_, err = io.WriteString(c, "l")
				}
			}()
		}
	}
	fmt.Println("held")
	slow.Wait()
	if dropped.Load() == slowClients {
		fmt.Println("dropped")
	}
	if _, err := io.Copy(io.Discard, os.Stdin); err != nil {
		return err
	}
	for _, c := range idle {
		if err := checkHealth(c); err != nil {
			return fmt.Errorf("reuse idle connection: %w", err)
		}
	}
	return nil
}

func checkHealth(c net.Conn) error {
	if _, err := io.WriteString(c, "GET /health HTTP/1.1\r\nHost: localhost\r\n\r\n"); err != nil {
		return err
	}
	response, err := http.ReadResponse(bufio.NewReaderSize(c, 1024), nil)
	if err != nil {
		return err
	}
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("status %d", response.StatusCode)
	}
	_, err = io.Copy(io.Discard, response.Body)
	return errors.Join(err, response.Body.Close())
}

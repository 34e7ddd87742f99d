package relay_test

import (
	"context"
	"fmt"
	"log"
	"net"
	"net/http"
	"os"

	"hearth/relay"
)

// This example runs a relay inside another program. Package client shows how to test an app against one.
func Example() {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "relay")
	if err != nil {
		log.Panic(err)
	}
	defer os.RemoveAll(dir)

	r, err := relay.Open(ctx, dir, relay.Options{Name: "Shelf"})
	if err != nil {
		log.Panic(err)
	}
	defer r.Shutdown(ctx)

	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		log.Panic(err)
	}
	go r.Serve(listener)

	resp, err := http.Get("http://" + listener.Addr().String() + "/health")
	if err != nil {
		log.Panic(err)
	}
	defer resp.Body.Close()
	fmt.Println(resp.Status)
	// Output: 200 OK
}

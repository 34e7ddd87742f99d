package client_test

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"net/http/httptest"
	"os"

	"hearth/relay"
	"hearth/relay/client"
)

// This example tests an app against a relay in the same process. In a test, use t.TempDir and t.Context.
func Example() {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "relay")
	must(err)
	defer os.RemoveAll(dir)

	r, err := relay.Open(ctx, dir, relay.Options{})
	must(err)
	server := httptest.NewServer(r)
	defer server.Close()
	defer r.Shutdown(ctx)

	// Without State, each Open is a new device.
	options := client.Options{Relay: client.Relay{URL: server.URL}, Stream: "notes", Passphrase: "test", Create: true}
	laptop, err := client.Open(ctx, options)
	must(err)
	defer laptop.Close()
	must(laptop.Push([]byte("buy milk")))
	must(laptop.Flush(ctx))

	desktop, err := client.Open(ctx, options)
	must(err)
	defer desktop.Close()
	for entry, err := range desktop.Pull(ctx) {
		must(err)
		fmt.Printf("%d %s\n", entry.Cursor.Seq, entry.Data)
	}
	// Output: 2 buy milk
}

// An app has changed its items from plain text in epoch 1 to JSON in epoch 2.
func ExampleOptions_upgrade() {
	ctx := context.Background()
	stream, err := client.Open(ctx, client.Options{
		Stream: "notes", State: "notes.db", Passphrase: os.Getenv("PASSPHRASE"),
		Epoch: 2,
		Upgrade: func(_ uint32, item []byte) ([]byte, error) {
			return json.Marshal(map[string]string{"text": string(item)})
		},
	})
	must(err)
	defer stream.Close()

	must(stream.Sync(ctx, func(entries []client.Entry) error {
		for _, e := range entries {
			fmt.Printf("epoch %d: %q\n", e.Epoch, e.Data) // stored entries keep their format
		}
		return nil
	}))
}

func must(err error) {
	if err != nil {
		log.Panic(err)
	}
}

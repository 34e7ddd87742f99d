// Example is an encrypted chat. It sends each line of its input and prints the lines of all devices.
//
// Set PASSPHRASE, and run it in two terminals, each with its own -state file.
package main

import (
	"bufio"
	"context"
	"flag"
	"fmt"
	"log"
	"os"

	"hearth/relay/client"
)

func main() {
	o := client.Options{Stream: "chat", Passphrase: os.Getenv("PASSPHRASE"), Create: true}
	flag.StringVar(&o.Relay.URL, "relay", "", "relay URL (default: the relay or link on this computer)")
	flag.StringVar(&o.State, "state", "chat.db", "this device's state file")
	flag.Parse()

	ctx := context.Background()
	stream, err := client.Open(ctx, o)
	if err != nil {
		log.Fatal(err)
	}
	go func() {
		lines := bufio.NewScanner(os.Stdin)
		for lines.Scan() {
			if err := stream.Push(lines.Bytes()); err != nil {
				log.Fatal(err)
			}
		}
		if err := lines.Err(); err != nil {
			log.Fatal(err)
		}
	}()
	log.Fatal(stream.Sync(ctx, func(entries []client.Entry) error {
		for _, e := range entries {
			fmt.Printf("%d own=%t %q\n", e.Cursor.Seq, e.Own, e.Data)
		}
		return nil
	}))
}

// Reader prints the items of a stream in hexadecimal, one per line, for the tests of the
// JavaScript client. It fails at a foreign entry, unless -skip-foreign is set.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"

	"hearth/relay/client"
)

func main() {
	o := client.Options{FixedPassphrase: true}
	flag.StringVar(&o.Relay.URL, "relay", "", "relay URL")
	flag.StringVar(&o.Relay.AccessKey, "key", "", "access key")
	flag.StringVar(&o.Stream, "stream", "", "stream name")
	flag.StringVar(&o.Passphrase, "passphrase", "", "passphrase")
	flag.BoolVar(&o.SkipForeign, "skip-foreign", false, "skip foreign entries, and accept any epoch")
	flag.Parse()

	ctx := context.Background()
	stream, err := client.Open(ctx, o)
	if err != nil {
		log.Fatal(err)
	}

	for e, err := range stream.Pull(ctx) {
		if err != nil {
			log.Fatal(err)
		}
		if !e.Foreign {
			fmt.Printf("%x\n", e.Data)
		}
	}
}

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"slices"
)

// The network namespace belongs to the benchmark, so these ports are free.
const (
	relayAddr = "127.0.0.1:2451"
	linkAddr  = "127.0.0.1:2452"
)

const (
	markerName = ".hearth-sync"

	// processNames lists the processes in the order in which they start.
	processNames = "relay, link, sender and receiver"
)

// hearth runs a household with default settings. The first computer has the relay, and the
// second reaches it through a link, over TLS.
type hearth struct {
	program string
	far     bool // the second computer is behind the line of [withLine] or [longLine.run]
}

// command returns a command that runs on the computer of a side.
func (h hearth) command(ctx context.Context, t *trial, side string, args ...string) *exec.Cmd {
	args = slices.Concat([]string{h.program}, args, []string{"--data", t.path(side + "-data")})
	cmd := commandOn(ctx, h.far && side == "b", args)
	cmd.Env = append(os.Environ(), "HEARTH_KEYRING=off")
	return cmd
}

func (h hearth) sync(ctx context.Context, t *trial, side string, flags ...string) *exec.Cmd {
	args := []string{"sync", t.path(side), "--stream", "bench", "--passphrase-file", t.path("passphrase")}
	return h.command(ctx, t, side, append(args, flags...)...)
}

func (h hearth) startRelay(ctx context.Context, t *trial) error {
	if err := os.WriteFile(t.path("passphrase"), []byte("a passphrase for the benchmark"), 0o600); err != nil {
		return err
	}

	listen := relayAddr
	if h.far {
		listen = ":2451"
	}
	return t.spawn(ctx, h.command(ctx, t, "a", "serve", "--share", "--listen", listen), "a-data/run.json")
}

// startLinked starts the relay, and links the second computer to it.
func (h hearth) startLinked(ctx context.Context, t *trial) error {
	if err := h.startRelay(ctx, t); err != nil {
		return err
	}

	reply, err := output(h.command(ctx, t, "a", "pair", "--json"))
	if err != nil {
		return err
	}
	var pairing struct{ Code string }
	if err := json.Unmarshal(reply, &pairing); err != nil {
		return fmt.Errorf("pairing: %w", err)
	}

	relay := relayAddr
	if h.far {
		relay = lineRelayAddr
	}
	link := h.command(ctx, t, "b", "link", pairing.Code, "--relay", relay, "--listen", linkAddr)
	return t.spawn(ctx, link, "b-data/run.json")
}

func (h hearth) start(ctx context.Context, t *trial) error {
	if err := h.startLinked(ctx, t); err != nil {
		return err
	}

	for _, side := range sides {
		if err := t.spawn(ctx, h.sync(ctx, t, side), side+"/"+markerName); err != nil {
			return err
		}
	}
	return nil
}

// startFolders syncs n empty folders, named by their numbers, in one process on each side.
func (h hearth) startFolders(ctx context.Context, t *trial, n int) error {
	if err := h.startLinked(ctx, t); err != nil {
		return err
	}

	for _, side := range sides {
		for i := range n {
			dir := t.path(side, fmt.Sprint(i))
			if err := os.Mkdir(dir, 0o700); err != nil {
				return err
			}

			join := h.command(ctx, t, side, "sync", dir, "--once", "--stream", fmt.Sprint("bench-", i), "--passphrase-file", t.path("passphrase"))
			if _, err := output(join); err != nil {
				return err
			}
		}
		if err := t.spawn(ctx, h.command(ctx, t, side, "sync", "--all"), side); err != nil {
			return err
		}
	}
	return nil
}

// scan does nothing, so Hearth's times include its watcher's delay.
func (hearth) scan(context.Context, *trial) error { return nil }

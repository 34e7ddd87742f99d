package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
)

// The network namespace belongs to the benchmark, so these ports are free.
const (
	relayAddr = "127.0.0.1:2451"
	linkAddr  = "127.0.0.1:2452"
)

// hearth runs a household with default settings. The first computer has the relay, and the
// second reaches it through a link, over TLS.
type hearth struct{ program string }

// command returns a command that runs on the computer of a side.
func (h hearth) command(ctx context.Context, t *trial, side string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, h.program, append(args, "--data", t.path(side+"-data"))...)
	cmd.Env = append(os.Environ(), "HEARTH_KEYRING=off")
	return cmd
}

func (h hearth) sync(ctx context.Context, t *trial, side string, flags ...string) *exec.Cmd {
	args := []string{"sync", t.path(side), "--stream", "bench", "--passphrase-file", t.path("passphrase")}
	return h.command(ctx, t, side, append(args, flags...)...)
}

func (h hearth) startRelay(ctx context.Context, t *trial) error {
	if err := os.WriteFile(t.path("passphrase"), []byte("benchmark"), 0o600); err != nil {
		return err
	}
	return t.spawn(ctx, h.command(ctx, t, "a", "serve", "--share", "--listen", relayAddr), "a-data/run.json")
}

func (h hearth) start(ctx context.Context, t *trial) error {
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

	link := h.command(ctx, t, "b", "link", pairing.Code, "--relay", relayAddr, "--listen", linkAddr)
	if err := t.spawn(ctx, link, "b-data/run.json"); err != nil {
		return err
	}

	for _, side := range sides {
		if err := t.spawn(ctx, h.sync(ctx, t, side), side+"/.hearth-sync"); err != nil {
			return err
		}
	}
	return nil
}

// scan does nothing, so Hearth's times include its watcher's delay.
func (hearth) scan(context.Context) error { return nil }

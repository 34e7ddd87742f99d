package main

import (
	"context"
	"os"
	"os/exec"
)

// hearth runs a relay and two "hearth sync" processes with default settings.
type hearth struct{ program string }

func (h hearth) start(ctx context.Context, t *trial) (pids [2]int, err error) {
	data, passphrase := t.path("data"), t.path("passphrase")
	if err := os.WriteFile(passphrase, []byte("benchmark"), 0o600); err != nil {
		return pids, err
	}
	if _, err := t.spawn(exec.CommandContext(ctx, h.program, "serve", "--data", data, "--listen", "127.0.0.1:0")); err != nil {
		return pids, err
	}
	if err := waitForFile(ctx, t.path("data", "run.json")); err != nil {
		return pids, err
	}
	for i, side := range sides {
		cmd := exec.CommandContext(ctx, h.program, "sync", t.path(side), "--stream", "bench", "--data", data, "--passphrase-file", passphrase)
		cmd.Env = append(os.Environ(), "HEARTH_KEYRING=off")
		if pids[i], err = t.spawn(cmd); err != nil {
			return pids, err
		}
		if err := waitForFile(ctx, t.path(side, ".hearth-sync")); err != nil {
			return pids, err
		}
	}
	return pids, nil
}

// scan does nothing, so Hearth's times include its watcher's delay.
func (hearth) scan(context.Context) error { return nil }

//go:build linux

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"strings"
	"syscall"
	"time"

	"hearth/bench/internal/measure"
	"hearth/relay/adminhttp"
	"hearth/relay/datafolder"
)

// relay is a relay process with its data in a temporary folder.
type relay struct {
	program, dir string
	python       string // has DuckDB
	events       int    // in mqtt, and in batches; set by fill
	process      *measure.Process
	run          measure.RunFile
}

// command returns a command that runs in the temporary folder and finds the relay.
func (r *relay) command(ctx context.Context, program string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir = r.dir
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + r.dir, "LANG=en_US.UTF-8", "TZ=UTC", "HEARTH_DATA=" + filepath.Join(r.dir, "data")}
	cmd.Stderr = os.Stderr
	return cmd
}

// start starts the relay, and waits until it serves.
func (r *relay) start(ctx context.Context) error {
	var log strings.Builder
	cmd := r.command(ctx, r.program, "serve", "--listen", "127.0.0.1:0")
	cmd.Stderr = &log

	process, err := measure.Start(cmd)
	if err != nil {
		return err
	}
	r.process = process

	r.run, err = process.WaitRunFile(5*time.Millisecond, filepath.Join(r.dir, "data"))
	if err != nil {
		return fmt.Errorf("%w: %s", err, &log)
	}
	return nil
}

// startWithoutDigests is like start, but first deletes the digests that earlier measurements have left.
func (r *relay) startWithoutDigests(ctx context.Context) error {
	if err := os.RemoveAll(filepath.Join(r.dir, "data", datafolder.DigestsFile)); err != nil {
		return err
	}
	return r.start(ctx)
}

// restarter returns a task that restarts the relay without digests. From ten seconds after its start, a relay
// verifies all streams and builds their digests, which would change the later rounds of a measurement.
func (r *relay) restarter(ctx context.Context) func() error {
	return func() error {
		if err := r.process.Stop(); err != nil {
			return err
		}
		return r.startWithoutDigests(ctx)
	}
}

// get decodes the response to a request of the owner.
func (r *relay) get(ctx context.Context, path string, result any) error {
	return r.request(ctx, http.MethodGet, path, "", result)
}

func (r *relay) request(ctx context.Context, method, path, body string, result any) error {
	request, err := http.NewRequestWithContext(ctx, method, r.run.URL+path, strings.NewReader(body))
	if err != nil {
		return err
	}
	adminhttp.SetRevision(request)
	request.Header.Set("Authorization", "Bearer "+r.run.Token)
	request.Header.Set("Content-Type", "application/json")

	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode >= http.StatusMultipleChoices {
		return fmt.Errorf("%s: %s", path, response.Status)
	}
	return json.NewDecoder(response.Body).Decode(result)
}

// peaks runs a command of Hearth, and returns its peak resident memory and the relay's, in MiB.
func (r *relay) peaks(ctx context.Context, args ...string) (command, relay float64, err error) {
	cmd := r.command(ctx, r.program, args...)
	if err := cmd.Run(); err != nil {
		return 0, 0, err
	}
	command = float64(cmd.ProcessState.SysUsage().(*syscall.Rusage).Maxrss)

	relay, err = measure.Memory(r.process.PID(), "VmHWM")
	return command / 1024, relay, err
}

// resetPeak lowers the peak of this process to the memory that it uses now.
func resetPeak() error {
	debug.FreeOSMemory()
	return os.WriteFile("/proc/self/clear_refs", []byte("5"), 0o600)
}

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
)

// relay is a relay process with its data in a temporary folder.
type relay struct {
	program, dir string
	events       int // in mqtt, and in batches; set by fill
	process      *exec.Cmd
	run          struct{ URL, Token string }
}

// command returns a command that runs in the temporary folder and finds the relay.
func (r *relay) command(ctx context.Context, program string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir = r.dir
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + r.dir, "LANG=en_US.UTF-8", "HEARTH_DATA=" + filepath.Join(r.dir, "data")}
	cmd.Stderr = os.Stderr
	return cmd
}

func (r *relay) start(ctx context.Context) error {
	r.process = r.command(ctx, r.program, "serve", "--listen", "127.0.0.1:0")
	var log strings.Builder
	r.process.Stderr = &log
	if err := r.process.Start(); err != nil {
		return err
	}

	for range 300 {
		time.Sleep(100 * time.Millisecond)
		data, err := os.ReadFile(filepath.Join(r.dir, "data", "run.json"))
		if err == nil && json.Unmarshal(data, &r.run) == nil {
			return nil
		}
	}
	r.stop()
	return fmt.Errorf("the relay did not start: %s", &log)
}

func (r *relay) stop() {
	_ = r.process.Process.Signal(os.Interrupt)
	_ = r.process.Wait()
}

// restarter returns a task that restarts the relay. A relay verifies all streams from ten seconds
// after its start, which would slow the later rounds of a measurement.
func (r *relay) restarter(ctx context.Context) func() error {
	return func() error {
		r.stop()
		return r.start(ctx)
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

	relay, err = peak(r.process.Process.Pid)
	return command / 1024, relay, err
}

// peak returns the peak resident memory of a process in MiB.
func peak(pid int) (float64, error) {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		return 0, err
	}

	var kibibytes float64
	_, rest, _ := strings.Cut(string(status), "VmHWM:")
	_, err = fmt.Sscan(rest, &kibibytes)
	return kibibytes / 1024, err
}

// resetPeak lowers the peak of this process to the memory that it uses now.
func resetPeak() error {
	debug.FreeOSMemory()
	return os.WriteFile("/proc/self/clear_refs", []byte("5"), 0o600)
}

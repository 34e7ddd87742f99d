package main

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

const (
	filesPerDir  = 100
	edits        = 5
	trialTimeout = 20 * time.Minute
)

// sides names the folders of the sender and the receiver.
var sides = [2]string{"a", "b"}

// system is a sync program under test.
type system interface {
	// start runs both sides and returns their process IDs.
	start(ctx context.Context, t *trial) ([2]int, error)
	// scan makes the sender notice new files without its watcher's delay.
	scan(ctx context.Context) error
}

// trial is one workload on one system, and its results.
type trial struct {
	name        string
	system      system
	files, size int

	dir  string
	stop []func()
	fail context.CancelCauseFunc

	firstSync, edit time.Duration
	peakKiB         [2]int
}

func (t *trial) path(parts ...string) string { return filepath.Join(t.dir, filepath.Join(parts...)) }

func fileName(i int) string { return fmt.Sprintf("tree/%04d/%06d.md", i/filesPerDir, i) }

func (t *trial) run(ctx context.Context, scratch string) (err error) {
	ctx, cancel := context.WithTimeout(ctx, trialTimeout)
	defer cancel()
	ctx, t.fail = context.WithCancelCause(ctx)
	defer func() {
		for _, stop := range t.stop {
			stop()
		}
	}()
	if t.dir, err = os.MkdirTemp(scratch, ""); err != nil {
		return err
	}
	if err := t.generate(ctx); err != nil {
		return err
	}
	pids, err := t.system.start(ctx, t)
	if err != nil {
		return err
	}
	if err := t.waitForCopy(ctx, "note"); err != nil { // both sides are connected
		return err
	}
	if err := t.measureFirstSync(ctx); err != nil {
		return err
	}
	if err := t.measureEdits(ctx); err != nil {
		return err
	}
	for i, pid := range pids {
		status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
		if err != nil {
			return err
		}
		_, peak, _ := strings.Cut(string(status), "VmHWM:")
		if _, err := fmt.Sscan(peak, &t.peakKiB[i]); err != nil {
			return err
		}
	}
	return nil
}

// generate creates both folders, and the workload beside them.
func (t *trial) generate(ctx context.Context) error {
	for i := range t.files {
		if err := writeRandom(t.path(fileName(i)), t.size); err != nil {
			return err
		}
	}
	return errors.Join(
		writeRandom(t.path(sides[0], "note"), 1), os.Mkdir(t.path(sides[1]), 0o700),
		exec.CommandContext(ctx, "sync", "--file-system", t.dir).Run(),
	)
}

func (t *trial) measureFirstSync(ctx context.Context) error {
	start := time.Now()
	if err := errors.Join(os.Rename(t.path("tree"), t.path(sides[0], "tree")), t.system.scan(ctx)); err != nil {
		return err
	}
	for i := range t.files {
		if err := waitForFile(ctx, t.path(sides[1], fileName(i))); err != nil {
			return err
		}
	}
	t.firstSync = time.Since(start)
	for i := range t.files {
		if !t.equal(fileName(i)) {
			return fmt.Errorf("%s differs", fileName(i))
		}
	}
	return nil
}

// measureEdits times changes to one small file in the synced folder.
func (t *trial) measureEdits(ctx context.Context) error {
	var times []time.Duration
	for i := range edits {
		time.Sleep(time.Second / 2)
		start := time.Now()
		if err := writeRandom(t.path(sides[0], "note"), 1000+i); err != nil {
			return err
		}
		if err := t.waitForCopy(ctx, "note"); err != nil {
			return err
		}
		times = append(times, time.Since(start))
	}
	slices.Sort(times)
	t.edit = times[edits/2]
	return nil
}

// spawn runs a program until the trial ends. If it exits earlier, the trial fails.
func (t *trial) spawn(cmd *exec.Cmd) (pid int, err error) {
	var output bytes.Buffer
	cmd.Stdout, cmd.Stderr = &output, &output
	if err := cmd.Start(); err != nil {
		return 0, err
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		_ = cmd.Wait() // any exit is a failure
		t.fail(fmt.Errorf("%s: %s\n%s", cmd, cmd.ProcessState, &output))
	}()
	t.stop = append(t.stop, func() {
		_ = cmd.Process.Kill() // it may have exited
		<-done
	})
	return cmd.Process.Pid, nil
}

func (t *trial) equal(name string) bool {
	a, errA := os.ReadFile(t.path(sides[0], name))
	b, errB := os.ReadFile(t.path(sides[1], name))
	return errA == nil && errB == nil && bytes.Equal(a, b)
}

func (t *trial) waitForCopy(ctx context.Context, name string) error {
	return poll(ctx, func() bool { return t.equal(name) })
}

func waitForFile(ctx context.Context, name string) error {
	return poll(ctx, func() bool { _, err := os.Stat(name); return err == nil })
}

func poll(ctx context.Context, done func() bool) error {
	for ctx.Err() == nil && !done() {
		time.Sleep(5 * time.Millisecond)
	}
	return context.Cause(ctx)
}

func writeRandom(name string, size int) error {
	data := make([]byte, size)
	rand.Read(data)
	return errors.Join(os.MkdirAll(filepath.Dir(name), 0o700), os.WriteFile(name, data, 0o600))
}

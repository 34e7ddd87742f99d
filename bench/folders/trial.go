package main

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/dustin/go-humanize"

	"hearth/bench/internal/measure"
)

const (
	filesPerDir  = 100
	edits        = 9
	trialTimeout = 20 * time.Minute
)

// sides names the folders of the first and the second computer.
var sides = [2]string{"a", "b"}

// system is a sync program under test.
type system interface {
	// start runs both sides.
	start(ctx context.Context, t *trial) error
	// scan makes the sender notice new files without its watcher's delay.
	scan(ctx context.Context, t *trial) error
}

// workload is a number of incompressible files of one size in bytes.
type workload struct{ files, size int }

func (w workload) String() string {
	return fmt.Sprintf("%d × %s", w.files, humanize.Bytes(uint64(w.size)))
}

func (w workload) shrunk(by int) workload {
	if w.files == 1 {
		return workload{1, max(w.size/by, 100)}
	}
	return workload{max(w.files/by, 1), w.size}
}

// trial is one workload on one system, and its results.
type trial struct {
	workload
	system    system
	extraTime time.Duration // beyond trialTimeout
	tree      *tree         // replaces the workload
	mbits     float64       // of the line whose use is recorded; 0 on loopback
	upload    bool          // the second computer sends the workload, from behind the line

	bareSocket float64 // seconds that [timeBareSocket] needs for the workload; 0 if not measured

	dir  string
	pids []int
	stop []func()
	fail context.CancelCauseFunc

	firstSync time.Duration
	cpu       []float64 // seconds of the first sync, in the order of pids
	edits     []float64 // seconds
	lineUse   []int     // the percentage of the line's rate that arrives, for each interval
}

func (t *trial) path(parts ...string) string { return filepath.Join(t.dir, filepath.Join(parts...)) }

func (t *trial) direction() direction {
	if t.upload {
		return upload
	}
	return download
}

func fileName(i int) string { return fmt.Sprintf("tree/%04d/%06d.dat", i/filesPerDir, i) }

// run generates the workload in a new directory and runs the steps.
func (t *trial) run(ctx context.Context, scratch string, steps ...func(context.Context) error) (err error) {
	ctx, cancel := context.WithTimeout(ctx, trialTimeout+t.extraTime)
	defer cancel()
	ctx, t.fail = context.WithCancelCause(ctx)

	t.dir, err = os.MkdirTemp(scratch, "")
	if err != nil {
		return err
	}
	defer func() {
		for _, stop := range t.stop {
			stop()
		}
		if t.tree == nil && t.files <= photos.files { // ext4 creates files slowly after many deletions
			err = errors.Join(err, os.RemoveAll(t.dir))
		}
	}()

	err = t.generate(ctx)
	for i := 0; i < len(steps) && err == nil; i++ {
		err = steps[i](ctx)
	}
	return err
}

// generate creates both folders, and the workload beside them.
func (t *trial) generate(ctx context.Context) error {
	if t.tree != nil {
		if err := t.tree.copyTo(t.path("tree")); err != nil {
			return err
		}
	}

	for i := range t.files {
		if err := writeRandom(t.dir, fileName(i), t.size); err != nil {
			return err
		}
		// As from a camera. Hearth would wait for a large file that was just written.
		if err := os.Chtimes(t.path(fileName(i)), time.Time{}, time.Now().Add(-time.Hour)); err != nil {
			return err
		}
	}
	return errors.Join(
		writeRandom(t.dir, "a/note", 1), os.Mkdir(t.path("b"), 0o700),
		exec.CommandContext(ctx, "sync", "--file-system", t.dir).Run(),
	)
}

// connect starts both sides and waits until a file has passed between them.
func (t *trial) connect(ctx context.Context) error {
	if err := t.system.start(ctx, t); err != nil {
		return err
	}
	return t.waitForFile(ctx, "b/note", 1)
}

// measureFirstSync starts both sides and times the workload's way from one to the other.
func (t *trial) measureFirstSync(ctx context.Context) (err error) {
	if err := t.connect(ctx); err != nil {
		return err
	}

	stopRecording := t.recordLine(ctx)
	start := time.Now()
	t.cpu, err = t.cpuDuring(func() error { return t.sendWorkload(ctx) })
	stopRecording()
	if err != nil {
		return err
	}
	t.firstSync = time.Since(start)

	_, err = output(t.diff(ctx, "b"))
	return err
}

// sendWorkload moves the workload into the sender's folder and waits until the receiver has it.
// Both programs give a file its name only when it is complete.
func (t *trial) sendWorkload(ctx context.Context) error {
	d := t.direction()
	if err := os.Rename(t.path("tree"), t.path(d.from, "tree")); err != nil {
		return err
	}
	if err := t.system.scan(ctx, t); err != nil {
		return err
	}

	if t.tree != nil {
		return t.waitForTree(ctx)
	}
	for i := range t.files {
		if err := t.waitForFile(ctx, d.to+"/"+fileName(i), t.size); err != nil {
			return err
		}
	}
	return nil
}

// measureEdits times changes to one small file in the synced folder.
func (t *trial) measureEdits(ctx context.Context) error {
	for i := range edits {
		time.Sleep(time.Second)
		start := time.Now()
		if err := writeRandom(t.dir, "a/note", 1000+i); err != nil {
			return err
		}
		if err := t.waitForFile(ctx, "b/note", 1000+i); err != nil {
			return err
		}
		t.edits = append(t.edits, time.Since(start).Seconds())
	}

	_, err := output(t.diff(ctx, "b"))
	return err
}

// spawn runs a program until the trial ends, and waits until the file ready exists. If the
// program exits earlier, the trial fails.
func (t *trial) spawn(ctx context.Context, cmd *exec.Cmd, ready string) error {
	var output bytes.Buffer
	cmd.Stdout, cmd.Stderr = &output, &output
	process, err := measure.Start(cmd)
	if err != nil {
		return err
	}
	t.pids = append(t.pids, process.PID())
	t.stop = append(t.stop, process.Kill)

	go func() {
		_ = process.Wait() // any exit is a failure
		t.fail(fmt.Errorf("%s: %s\n%s", cmd, cmd.ProcessState, &output))
	}()
	return t.waitForFile(ctx, ready, 0)
}

// diff returns a command that fails unless a side has the files of the first. It ignores
// the programs' markers.
func (t *trial) diff(ctx context.Context, side string) *exec.Cmd {
	return exec.CommandContext(ctx, "diff", "--recursive", "--brief", "--exclude=.*", t.path("a"), t.path(side))
}

// waitForFile waits until a file has at least size bytes.
func (t *trial) waitForFile(ctx context.Context, name string, size int) error {
	for ctx.Err() == nil {
		info, err := os.Stat(t.path(name))
		if err == nil && info.Size() >= int64(size) {
			break
		}
		time.Sleep(5 * time.Millisecond)
	}
	return context.Cause(ctx)
}

// arrivesWithin is like waitForFile, but reports false after a timeout.
func (t *trial) arrivesWithin(ctx context.Context, timeout time.Duration, name string, size int) (bool, error) {
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	err := t.waitForFile(limited, name, size)
	return err == nil, context.Cause(ctx)
}

// output runs cmd. Its error includes what the command printed.
func output(cmd *exec.Cmd) ([]byte, error) {
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	stdout, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s: %w\n%s%s", cmd, err, stdout, &stderr)
	}
	return stdout, nil
}

// writeRandom writes a file whose content depends only on name and size, so that all
// trials get the same files.
func writeRandom(dir, name string, size int) error {
	path := filepath.Join(dir, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	f, err := os.Create(path)
	if err != nil {
		return err
	}

	seed := sha256.Sum256(fmt.Append(nil, name, size))
	_, err = io.CopyN(f, rand.NewChaCha8(seed), int64(size))
	return errors.Join(err, f.Close())
}

package synccmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/dustin/go-humanize/english"

	"hearth/app/internal/folders/foldermanager"
	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/folders/phones"
	"hearth/app/internal/terminal"
	"hearth/internal/base/wake"
)

const (
	// listInterval is how often --all looks for new folders, and retries missing and busy ones.
	listInterval = 5 * time.Second

	// failureInterval is the time between other retries, which may raise a locked keyring's dialog.
	failureInterval = 5 * time.Minute
)

// syncAll syncs every remembered folder that is not paused.
func (c *Sync) syncAll(ctx context.Context, data string, out io.Writer) error {
	dirs, unknown, err := listFolders(data)
	if err != nil {
		return err
	}
	for _, stream := range unknown {
		terminal.PrintWarning(os.Stderr, fmt.Sprintf(`an earlier release has not recorded the folder of the stream %q; add it with "hearth sync DIR --once"`, stream))
	}
	if len(dirs) == 0 {
		fmt.Fprintln(out, `No folders to sync yet. Add one with "hearth sync DIR --once".`)
	}
	if !c.Once {
		warn := func(problem phones.Problem) { terminal.PrintWarning(os.Stderr, problem.String()) }
		server := phones.Start(data, warn)
		defer server.Close()

		c.supervise(ctx, data, out, os.Stderr)
		return nil
	}

	failed := len(unknown)
	for _, dir := range dirs {
		p := labeledPrinter(out, os.Stderr, dir)
		err := (&Sync{Dir: dir, Traffic: c.Traffic, All: true, Once: true}).syncAndRecord(ctx, data, p)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if err != nil {
			p.printError(withFolderHint(err, data, dir))
			failed++
		}
	}
	if failed > 0 {
		return fmt.Errorf("%s could not be synced", english.Plural(failed, "folder", "folders"))
	}
	return nil
}

// listFolders returns the folders that are not paused, and the streams of those without a known path.
func listFolders(data string) (dirs, unknown []string, err error) {
	paused, err := foldermanager.Paused(data) // also records the paths of the window's folders
	if err != nil {
		return nil, nil, err
	}

	list, err := foldersync.List(data)
	for _, r := range list {
		if r.Dir == "" {
			unknown = append(unknown, r.Stream)
		} else if !slices.Contains(paused, r.Dir) {
			dirs = append(dirs, r.Dir)
		}
	}
	slices.Sort(dirs)
	return dirs, unknown, err
}

// supervise keeps one worker for each listed folder until ctx is canceled.
func (c *Sync) supervise(ctx context.Context, data string, out, errs io.Writer) {
	var group sync.WaitGroup
	defer group.Wait()

	workers := make(map[string]context.CancelFunc)
	for ctx.Err() == nil {
		dirs, _, err := listFolders(data)
		for dir, cancel := range workers {
			if err == nil && !slices.Contains(dirs, dir) { // an unreadable list stops nothing
				cancel()
				delete(workers, dir)
				fmt.Fprintln(labeledPrinter(out, errs, dir).out, "Stopped: the folder was paused, moved or forgotten.")
			}
		}
		for _, dir := range dirs {
			if workers[dir] == nil {
				ctx, cancel := context.WithCancel(ctx)
				workers[dir] = cancel
				group.Go(func() { c.keepSyncing(ctx, data, dir, labeledPrinter(out, errs, dir)) })
			}
		}

		select {
		case <-ctx.Done():
		case <-wake.Aligned(listInterval):
		}
	}
}

// keepSyncing opens a folder again after each failure, until ctx is canceled.
func (c *Sync) keepSyncing(ctx context.Context, data, dir string, p *printer) {
	sync := func() error { return (&Sync{Dir: dir, Traffic: c.Traffic, All: true}).sync(ctx, data, p) }
	foldermanager.Retry(ctx, foldersync.StateDir(data, dir), sync, func(err error) time.Duration {
		p.recovered = time.Time{} // as in the next status
		status := foldersync.Status{Phase: foldersync.Retrying, Err: err}
		recordStatus(data, foldersync.StateDir(data, dir), dir, status) // the saved problem has its own hint
		status.Err = withFolderHint(err, data, dir)
		p.printStatus(status)
		if errors.Is(err, foldersync.ErrMissing) || errors.Is(err, foldersync.ErrInUse) || errors.Is(err, foldersync.ErrCopy) {
			return listInterval
		}
		return failureInterval
	})
}

// labeledPrinter returns a printer that names the folder in each message, and shows no progress.
func labeledPrinter(out, errs io.Writer, dir string) *printer {
	label := terminal.Printable(dir) + ": "
	return &printer{out: labeledWriter{out, label}, errs: labeledWriter{errs, label}}
}

// labeledWriter puts a label before each write, which must be a whole line.
type labeledWriter struct {
	to    io.Writer
	label string
}

func (w labeledWriter) Write(line []byte) (int, error) {
	_, err := io.WriteString(w.to, w.label+string(line))
	return len(line), err
}

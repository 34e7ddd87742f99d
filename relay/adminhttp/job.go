package adminhttp

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"time"

	"hearth/relay/admin"
)

// slotTimeout is how long a job waits for its predecessor. A client may cancel a job and
// start the next before the relay sees the disconnect.
const slotTimeout = time.Second

// A job is a long operation that reads the whole store.
type job[T any] func(ctx context.Context, progress func(done, total uint64)) (T, error)

// WorkLine is one line of the response to /admin/verify or /admin/backup. Every line
// reports progress; the last one also has a Result or a Refusal.
type WorkLine[T any] struct {
	Done    uint64   `json:"done"`
	Total   uint64   `json:"total"`
	Result  *T       `json:"result,omitempty"`
	Refusal *Refusal `json:"refusal,omitempty"`
}

// jobHandler runs a job and streams its progress.
type jobHandler[T any] struct {
	job   job[T]
	slots chan struct{} // semaphore for jobs of this kind
	busy  *Refusal      // sent when no slot is free
}

// ServeHTTP implements [http.Handler]. A disconnect cancels the job.
func (h jobHandler[T]) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	ctx, cancel := context.WithCancel(r.Context())
	defer cancel()
	// net/http detects a disconnect only after the body has been read.
	if _, err := io.Copy(io.Discard, http.MaxBytesReader(w, r.Body, defaultMaxBody)); err != nil {
		refuse(w, badRequest("read request body: %v", err))
		return
	}
	select {
	case h.slots <- struct{}{}:
	case <-time.After(slotTimeout):
		refuse(w, h.busy)
		return
	case <-ctx.Done():
		return
	}
	updates := make(chan WorkLine[T], 1) // the latest unsent progress
	finished := make(chan WorkLine[T], 1)
	go func() {
		last := h.run(ctx, updates)
		<-h.slots // release before the client sees the result and starts another job
		finished <- last
	}()
	w.Header().Set("Content-Type", "application/x-ndjson")
	heartbeat := time.NewTicker(heartbeatInterval)
	defer heartbeat.Stop()
	var line WorkLine[T]
	for {
		select {
		case last := <-finished:
			if last.Refusal != nil && ctx.Err() != nil {
				panic(http.ErrAbortHandler) // the job was canceled, and the response must not look complete
			}
			last.Done, last.Total = line.Done, line.Total
			_ = writeLine(w, last) // fails only if the client disconnected
			return
		case line = <-updates:
		case <-heartbeat.C:
		}
		if writeLine(w, line) != nil {
			cancel()
			<-finished
			return
		}
		select {
		case <-time.After(coalesceDelay):
		case last := <-finished:
			finished <- last
		}
	}
}

// run runs the job and returns the last line.
func (h jobHandler[T]) run(ctx context.Context, updates chan WorkLine[T]) WorkLine[T] {
	result, err := h.job(ctx, func(done, total uint64) {
		select {
		case <-updates:
		default:
		}
		updates <- WorkLine[T]{Done: done, Total: total}
	})
	switch {
	case err == nil:
		return WorkLine[T]{Result: &result}
	case errors.Is(err, admin.ErrNotFound):
		return WorkLine[T]{Refusal: errStreamNotFound}
	default:
		return WorkLine[T]{Refusal: refusalOf(err)}
	}
}

func writeLine[T any](w http.ResponseWriter, line WorkLine[T]) error {
	text, err := json.Marshal(line)
	if err != nil {
		return err
	}
	return flushLine(w, string(text)+"\n")
}

// runJob starts a job on the relay and reports its progress until it finishes.
func runJob[T any](ctx context.Context, c *Client, path string, progress func(done, total uint64)) (result T, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	watchdog := time.AfterFunc(idleTimeout, cancel)
	defer watchdog.Stop()
	response, err := c.send(ctx, http.MethodPost, path, nil, "")
	if err != nil {
		return result, err
	}
	defer response.Body.Close()
	lines := bufio.NewScanner(response.Body)
	lines.Buffer(nil, maxResponse) // the last line may list many streams
	for ; lines.Scan(); watchdog.Reset(idleTimeout) {
		line, err := decodeJSON[WorkLine[T]](lines.Bytes(), nil)
		switch {
		case err != nil:
			return result, err
		case line.Result != nil:
			return *line.Result, nil
		case line.Refusal != nil && line.Refusal.Code == errStreamNotFound.Code:
			return result, fmt.Errorf("%w: %w", admin.ErrNotFound, line.Refusal)
		case line.Refusal != nil:
			return result, line.Refusal
		case progress != nil:
			progress(line.Done, line.Total)
		}
	}
	if err := lines.Err(); err != nil {
		return result, err
	}
	return result, errors.New("the relay stopped before the operation finished")
}

var (
	errVerifyRunning = busy("a verification is already running: try again when it has finished")
	errBackupRunning = busy(admin.ErrBackingUp.Error())
)

func verifyJob(o admin.Owner, only admin.StreamRef) job[admin.Verification] {
	return func(ctx context.Context, progress func(done, total uint64)) (admin.Verification, error) {
		return o.Verify(ctx, only, progress)
	}
}

// Verify implements [admin.Owner].
func (c *Client) Verify(ctx context.Context, only admin.StreamRef, progress func(done, total uint64)) (admin.Verification, error) {
	return runJob[admin.Verification](ctx, c, withQuery("verify", streamQuery(only)), progress)
}

func backupJob(o admin.Owner, folder string) job[admin.Backup] {
	return func(ctx context.Context, progress func(done, total uint64)) (admin.Backup, error) {
		b, err := o.BackUp(ctx, folder, progress)
		if errors.Is(err, admin.ErrBackingUp) {
			err = errBackupRunning
		}
		return b, err
	}
}

// BackUp implements [admin.Owner].
func (c *Client) BackUp(ctx context.Context, folder string, progress func(done, total uint64)) (admin.Backup, error) {
	b, err := runJob[admin.Backup](ctx, c, withQuery("backup", url.Values{"folder": {folder}}), progress)
	if refusal, ok := errors.AsType[*Refusal](err); ok && refusal.Code == errBackupRunning.Code {
		err = admin.ErrBackingUp
	}
	return b, err
}

package faulttest_test

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
	"testing"
	"time"

	"hearth/relay"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// BenchmarkRepair repairs a stream of a million events, or HEARTH_EVENTS, and restores its backup.
// The last events are damaged, so the repair reads the whole backup. Each job has its own process.
// Its peak memory is an upper bound, because Linux starts that figure at the parent's.
func BenchmarkRepair(b *testing.B) {
	events, err := strconv.Atoi(os.Getenv("HEARTH_EVENTS"))
	if err != nil {
		events = 1_000_000
	}

	dir := b.TempDir()
	publishEvents(b, dir, events)
	data, err := relay.OpenReadOnly(b.Context(), dir)
	noError(b, err)
	folder := b.TempDir()
	made, err := data.BackUp(b.Context(), folder, nil)
	noError(b, err)
	noError(b, data.Close())
	file := filepath.Join(folder, made.Name)

	for b.Loop() {
		alterLastEvent(b, dir)
		repairTime := measureJob(b, "repair", file, dir)
		restoreTime := measureJob(b, "restore", file, b.TempDir())
		b.ReportMetric(repairTime/restoreTime, "ratio")
	}

	report, err := repair(b.Context(), dir, false)
	asides, _ := filepath.Glob(filepath.Join(dir, "before-restore-*"))
	if err != nil || !report.Intact || report.Entries < uint64(events) || len(asides) == 0 {
		b.Fatalf("after %d repairs: %+v, %v", len(asides), report, err)
	}
}

// publishEvents creates a relay with n events in batches of 100.
func publishEvents(b *testing.B, dir string, n int) {
	r, err := relay.Open(b.Context(), dir, relay.Options{})
	noError(b, err)
	noError(b, r.Shutdown(b.Context()))

	db, err := sqlite.Open(b.Context(), filepath.Join(dir, "hearth.db"), sqlite.Options{})
	noError(b, err)

	for i := 0; i < n; i += 100 {
		event := store.Event{JSON: fmt.Appendf(nil, `{"type":"reading","room":"kitchen","value":%d}`, i)}
		_, err := db.Publish(b.Context(), store.Publish{
			Space: "default", Name: "sensors",
			Origin: []byte(`"stream_id":"sensors","actor":{"kind":"system","name":"bench"},"causation":null`),
			Events: slices.Repeat([]store.Event{event}, 100),
		})
		noError(b, err)
	}
	noError(b, db.Close())
}

// alterLastEvent changes the last event in the database's file.
func alterLastEvent(b *testing.B, dir string) {
	f, err := os.OpenFile(filepath.Join(dir, "hearth.db"), os.O_RDWR, 0)
	noError(b, err)
	defer f.Close()
	info, err := f.Stat()
	noError(b, err)

	end := make([]byte, 16*pageSize)
	offset := info.Size() - int64(len(end))
	_, err = f.ReadAt(end, offset)
	noError(b, err)
	_, err = f.WriteAt([]byte("K"), offset+int64(bytes.LastIndex(end, []byte("kitchen"))))
	noError(b, err)
}

// measureJob runs a job in a child process, and reports its time and peak memory.
func measureJob(b *testing.B, op, from, to string) (seconds float64) {
	self, err := os.Executable()
	noError(b, err)
	cmd := exec.CommandContext(b.Context(), self)
	cmd.Env = append(os.Environ(), envJob+"="+op+"\n"+from+"\n"+to)
	cmd.Stderr = os.Stderr

	begin := time.Now()
	noError(b, cmd.Run())
	seconds = time.Since(begin).Seconds()

	b.ReportMetric(seconds, op+"-s")
	b.ReportMetric(float64(cmd.ProcessState.SysUsage().(*syscall.Rusage).Maxrss)/1024, op+"-MiB")
	return seconds
}

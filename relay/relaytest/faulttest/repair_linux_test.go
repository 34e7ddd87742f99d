package faulttest_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"hearth/internal/testutil/mounttest"
	"hearth/internal/testutil/needtest"
	"hearth/relay/admin"
	"hearth/relay/maintenance"
)

// checkOldOrRepaired finishes an interrupted repair as a start does, and reports whether it had
// committed. The damaged database must survive either way, and the repair must be repeatable.
func (h *household) checkOldOrRepaired(t *testing.T, dir string, damaged []byte) (repaired bool) {
	t.Helper()
	_, err := maintenance.FinishRestore(dir)
	noError(t, err)
	repaired = !hasDatabase(dir, damaged)
	if !repaired {
		wantUnchanged(t, dir, damaged)
	}

	report, err := repair(t.Context(), dir, true, h.backups)
	noError(t, err)
	wantEqual(t, "intact", report.Intact, repaired)
	wantEqual(t, "entries", len(entriesIn(t, dir)["notes"]), 148)

	asides, _ := filepath.Glob(filepath.Join(dir, "*restore*"))
	if len(asides) != 1 || !hasDatabase(asides[0], damaged) {
		t.Fatalf("got %q, want one folder with the damaged database", asides)
	}
	wantEqual(t, "saved entries", len(readLines(t, filepath.Join(asides[0], "cut-entries.jsonl"))), 11)
	return repaired
}

// The process is killed, or finds the disk full from then on, at each call that changes a folder
// or syncs, and at a sample of the writes to the database. Outside a soak, only the renames are complete.
func TestRepairInterruptedAtEachStep(t *testing.T) {
	needtest.NoRace(t, "heavy work in one goroutine")
	needtest.Long(t, "slow")
	needtest.Program(t, "strace")
	self, err := os.Executable()
	noError(t, err)
	h := newHousehold(t)
	damaged := h.altered(note(33), note(150))

	steps := map[string]int{"mkdirat": 1, "renameat,renameat2": 1, "unlinkat": 1, "fsync": 1, "fdatasync": 1, "pwrite64": 60}
	if os.Getenv(envPageFlips) == "" {
		steps = map[string]int{"renameat,renameat2": 1, "fsync": 6, "fdatasync": 6, "pwrite64": 150}
	}

	for name, fault := range map[string]string{"kill": "signal=KILL", "full disk": "error=ENOSPC"} {
		t.Run(name, func(t *testing.T) {
			outcomes := make(map[bool]int)
			for call, step := range steps {
				for n, hit := 1, true; hit; n += step {
					dir := h.with(t, damaged)
					inject := fmt.Sprintf("inject=%s:%s:when=%d+", call, fault, n)
					cmd := exec.CommandContext(t.Context(), "strace", "-f", "-qq", "-e", "trace="+call, "-e", inject, self)
					cmd.Env = append(os.Environ(), envJob+"=repair\n"+h.backups+"\n"+dir, envSyncCall+"="+call)
					output, err := cmd.CombinedOutput()
					hit = !cmd.ProcessState.Exited() || strings.Contains(string(output), "(INJECTED)")
					if n == 1 && !hit {
						t.Fatalf("the repair never calls %s", call)
					}

					repaired := h.checkOldOrRepaired(t, dir, damaged)
					if t.Failed() || err == nil && !repaired || err != nil && !hit {
						t.Fatalf("after %s: repaired = %v, %v\n%s", inject, repaired, err, output)
					}
					if hit {
						outcomes[repaired]++
					}
				}
			}

			if outcomes[false] == 0 || outcomes[true] == 0 {
				t.Errorf("no fault on one side of the commit point: %v", outcomes)
			}
			t.Logf("%d faults before the commit point, %d after it", outcomes[false], outcomes[true])
		})
	}
}

// repair repairs the disk's database without loss, in a child process. SQLite maps the WAL index
// into memory, and a page fault can deadlock the process that serves the disk.
func (d *faultDisk) repair(t *testing.T, backups string) (report admin.DatabaseRepair) {
	t.Helper()
	self, err := os.Executable()
	noError(t, err)

	cmd := exec.CommandContext(t.Context(), self)
	cmd.Env = append(os.Environ(), envJob+"=repair without loss\n"+backups+"\n"+d.dir)
	cmd.Stderr = t.Output()
	output, err := cmd.Output()
	noError(t, err)

	noError(t, json.Unmarshal(bytes.TrimPrefix(output, []byte("begun\n")), &report))
	return report
}

// A worn disk refuses to read a block, instead of returning wrong bytes.
func TestRepairUnreadableBlock(t *testing.T) {
	disk := mountFaultDisk(t)
	h := newHousehold(t)
	h.copyTo(t, disk.dir, h.database)
	disk.badBlock.Store(int64(bytes.LastIndex(h.database, []byte(note(60))) / pageSize * pageSize))

	report := disk.repair(t, h.backups)
	if len(report.Filled) == 0 {
		t.Errorf("report = %+v, want entries from a backup", report)
	}
	h.wantAllEntries(t, disk.dir)
}

func TestRepairUnreadableInteriorPage(t *testing.T) {
	disk := mountFaultDisk(t)
	h := newHousehold(t)
	h.copyTo(t, disk.dir, h.database)
	root := h.pagesOf(t, "name = 'run'")[0]
	disk.badBlock.Store(int64(root-1) * pageSize)

	report := disk.repair(t, "")
	wantEqual(t, "intact", report.Intact, false)
	h.wantAllEntries(t, disk.dir)
}

// The free space grows until the repair succeeds.
func TestRepairOnFullDisk(t *testing.T) {
	dir := t.TempDir()
	mounttest.Tmpfs(t, dir, "4m")
	h := newHousehold(t)
	damaged := h.altered(note(33), note(150))
	h.copyTo(t, dir, damaged)

	var disk syscall.Statfs_t
	noError(t, syscall.Statfs(dir, &disk))
	filler := filepath.Join(dir, "filler")
	size := int64(disk.Bavail) * pageSize
	noError(t, os.WriteFile(filler, make([]byte, size), 0o600))

	failures := 0
	for ; ; failures++ {
		_, err := repair(t.Context(), dir, true, h.backups)
		if err == nil {
			break
		}
		if !strings.Contains(err.Error(), "needs room") {
			t.Errorf("after %d failures: got %v, want the advice to make room", failures, err)
		}
		wantUnchanged(t, dir, damaged)

		size -= 4 * pageSize
		noError(t, os.Truncate(filler, size))
	}

	if !h.checkOldOrRepaired(t, dir, damaged) || failures == 0 {
		t.Errorf("got %d failures, want some and then a repaired database", failures)
	}
}

package main

import (
	"bufio"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/internal/testutil/needtest"
)

func TestFailedFdatasync(t *testing.T) {
	t.Parallel()
	needtest.Root(t)
	testFailedFdatasync(t, headlessBinary(t))
}

// testFailedFdatasync checks that the program acknowledges a write only after an fdatasync of
// the WAL, and that a refused write does not reappear after a crash.
func testFailedFdatasync(t *testing.T, program string) {
	namespace, _ := apptest.NewNamespaces(t)
	c := apptest.NewComputer(t, program, namespace)

	relay, prints := c.Start("serve")
	prints("listening on")
	c.Run(0, "", "append", "notes", "acknowledged")

	failFdatasync(t, relay.Process.Pid, filepath.Join(c.Folder, "hearth.db-wal"))
	c.Run(1, "", "append", "notes", "refused")

	if err := relay.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = relay.Wait() // reports the kill

	_, prints = c.Start("serve")
	prints("listening on")

	entries := c.Run(0, "acknowledged", "read", "notes")
	if strings.Contains(string(entries), "refused") {
		t.Errorf("the refused write reappeared:\n%s", entries)
	}
}

// failFdatasync makes each fdatasync of a file fail in a running process.
func failFdatasync(t *testing.T, pid int, path string) {
	t.Helper()
	strace := exec.CommandContext(t.Context(), needtest.Program(t, "strace"), "-f", "-p", strconv.Itoa(pid),
		"-o", os.DevNull, "-P", path, "-e", "trace=fdatasync", "-e", "inject=fdatasync:error=EIO")
	stderr, err := strace.StderrPipe()
	if err != nil {
		t.Fatal(err)
	}

	if err := strace.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = strace.Wait() }) // it may have been killed

	line, err := bufio.NewReader(stderr).ReadString('\n')
	if !strings.Contains(line, "attached") {
		t.Fatalf("strace: %q, %v", line, err)
	}
}

// A library that opens a database must work on arm64 with large pages, without the program's imports.
func TestLibrariesPatchSQLite(t *testing.T) {
	out, err := exec.Command("go", "list", "-f", `{{.ImportPath}} {{join .Deps " "}}`, "hearth/relay", "hearth/relay/client").Output()
	if err != nil {
		t.Fatal(err)
	}

	for line := range strings.Lines(string(out)) {
		packages := strings.Fields(line)
		if !slices.Contains(packages, "hearth/internal/data/sqlitepatch") {
			t.Errorf("%s lacks the patch for SQLite", packages[0])
		}
	}
}

// An app that imports Hearth's packages may register its own SQL driver named "sqlite".
func TestLibrariesRegisterNoSQLDriver(t *testing.T) {
	out, err := exec.Command("go", "list", "-deps", "hearth/relay/...", "hearth/discovery/...").Output()
	if err != nil {
		t.Fatal(err)
	}

	if slices.Contains(strings.Fields(string(out)), "modernc.org/sqlite") {
		t.Error("a library imports modernc.org/sqlite, which registers a driver")
	}
}

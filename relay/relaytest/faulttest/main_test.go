package faulttest_test

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"

	"go.uber.org/goleak"
	"modernc.org/sqlite"

	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/automation/actions"
	"hearth/relay/backup"
	"hearth/relay/relaytest"
)

// envServeDir makes the test binary serve a data folder, so that tests can kill or trace
// the relay.
const envServeDir = "HEARTH_TEST_SERVE_IN"

// Optional listen address and allowed origins of that relay.
const (
	envServeAddr    = "HEARTH_TEST_SERVE_ON"
	envServeOrigins = "HEARTH_TEST_SERVE_ORIGINS"
)

// envJob makes the test binary run a backup, restore, repair, erasure or import. Its three lines
// are the operation, the source and the destination.
const envJob = "HEARTH_TEST_VICTIM"

// runJob runs the job in envJob. ok is false if it is unset.
func runJob() (code int, ok bool) {
	line := strings.Split(os.Getenv(envJob), "\n")
	if len(line) != 3 {
		return 0, false
	}
	var err error
	ctx := context.Background()
	fmt.Println("begun")
	switch line[0] {
	case "restore":
		_, err = (relay.Restore{File: line[1], Force: true}).Run(ctx, line[2])
	case "erase":
		runtime.LockOSThread() // strace counts system calls per thread
		err = erase(ctx, line[2], line[1])
	case "repair":
		runtime.LockOSThread()
		_, err = repair(ctx, line[2], true, line[1])
	case "repair without loss":
		err = printRepair(ctx, line[2], filepath.SplitList(line[1]))
	case "import":
		err = importFile(ctx, line[1], line[2])
	case "back up":
		var data *relay.ReadOnlyRelay
		if data, err = relay.OpenReadOnly(ctx, line[1]); err == nil {
			err = data.AssumeBackups(backup.Plan{Folder: line[2], Keep: 2})
		}
		for err == nil {
			_, err = data.BackUp(ctx, "", nil)
		}
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1, true
	}
	return 0, true
}

func erase(ctx context.Context, dir, stream string) error {
	return relay.Edit(ctx, dir, func(editor admin.StoppedEditor) error {
		return editor.EraseStream(ctx, relaytest.Ref(stream))
	})
}

// repair repairs the database in dir from the backups at paths.
func repair(ctx context.Context, dir string, acceptLoss bool, paths ...string) (admin.DatabaseRepair, error) {
	request := admin.DatabaseRepairRequest{AcceptLoss: func(admin.DatabaseRepair) bool { return acceptLoss }}
	return relay.RepairDatabase(ctx, dir, backup.Places{Paths: paths}.Sources(ctx), request)
}

// printRepair repairs without loss, and prints the report as JSON.
func printRepair(ctx context.Context, dir string, paths []string) error {
	report, err := repair(ctx, dir, false, paths...)
	if err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(report)
}

// envServeChannel holds the URL of a channel for the problems of a served relay.
const envServeChannel = "HEARTH_TEST_SERVE_CHANNEL"

// envSyncCall names the system call with which SQLite syncs in a child process. The program
// uses fdatasync on Linux, and an app that embeds the relay uses fsync, the default.
const envSyncCall = "HEARTH_TEST_SYNC_CALL"

func TestMain(m *testing.M) {
	if os.Getenv(envSyncCall) == "fdatasync" {
		if _, err := sqlite.Fdatasync(true); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
	}
	if code, ok := runJob(); ok {
		os.Exit(code)
	}
	if dir := os.Getenv(envServeDir); dir != "" {
		if err := serve(dir); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		os.Exit(0)
	}
	if address := os.Getenv(envHoldConns); address != "" {
		if err := holdConnections(address); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		os.Exit(0)
	}
	// By default, a child built with -race sleeps for a second at exit. That would count
	// toward a job's duration, so that many kills would come after the job.
	if err := os.Setenv("GORACE", "atexit_sleep_ms=0 "+os.Getenv("GORACE")); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	goleak.VerifyTestMain(m)
}

// serve prints a relay's address and owner token and runs it until SIGTERM.
func serve(dir string) error {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	options := relay.Options{Origins: strings.Fields(os.Getenv(envServeOrigins))}
	if url := os.Getenv(envServeChannel); url != "" {
		options.Automations.Actions.Channels = map[string]actions.Channel{"phone": {Type: "ntfy", URL: url, Topic: "problems", Problems: true}}
	}
	r, err := relay.Open(ctx, dir, options)
	if err != nil {
		return err
	}
	l, err := net.Listen("tcp", cmp.Or(os.Getenv(envServeAddr), "127.0.0.1:0"))
	if err != nil {
		return err
	}
	fmt.Println(l.Addr(), r.OwnerToken())
	served := make(chan error, 1)
	go func() { served <- r.Serve(l) }()
	select {
	case <-ctx.Done():
		return r.Shutdown(context.Background())
	case err := <-served:
		return err
	}
}

// importFile imports an archive into a data folder.
func importFile(ctx context.Context, file, dir string) error {
	f, err := os.Open(file)
	if err != nil {
		return err
	}
	defer f.Close()
	r, err := relay.Open(ctx, dir, relay.Options{})
	if err != nil {
		return err
	}
	_, err = r.Owner().Import(ctx, f)
	return errors.Join(err, r.Shutdown(ctx))
}

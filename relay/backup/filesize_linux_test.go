package backup_test

import (
	"errors"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"testing"

	"filippo.io/age"

	"hearth/relay/backup"
)

// A backup that exceeds a limit on the size of files names the remedy, and leaves nothing behind.
func TestFileSizeLimit(t *testing.T) {
	// The limit applies to the whole process, and so to the log that "go test" keeps of all tests.
	if os.Getenv("HEARTH_TEST_CHILD") == "" {
		child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
		child.Env = append(os.Environ(), "HEARTH_TEST_CHILD=1")
		if out, err := child.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		return
	}

	key, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}

	for name, recipient := range map[string]string{"plain": "", "encrypted": key.Recipient().String()} {
		t.Run(name, func(t *testing.T) {
			l := newLibrary(t, backup.Plan{Keep: 1, Recipient: recipient})
			l.backUp()
			before := names(t, l.folder)
			for range 3 {
				l.put(1 << 20)
			}

			var unlimited syscall.Rlimit
			l.must(syscall.Getrlimit(syscall.RLIMIT_FSIZE, &unlimited))
			l.must(syscall.Setrlimit(syscall.RLIMIT_FSIZE, &syscall.Rlimit{Cur: 2 << 20, Max: unlimited.Max}))
			defer func() { l.must(syscall.Setrlimit(syscall.RLIMIT_FSIZE, &unlimited)) }()

			_, err := l.mgr.BackUp(t.Context(), "", nil)
			if !errors.Is(err, syscall.EFBIG) || !strings.Contains(err.Error(), "at most 2.0 MiB: back up with --incremental") {
				t.Errorf("got %v, want the limit and the remedy", err)
			}
			if after := names(t, l.folder); !slices.Equal(after, before) {
				t.Errorf("got files %q, want %q", after, before)
			}

			plan := l.mgr.State().Plan
			plan.Incremental = true
			l.must(l.mgr.Change(plan, false))
			l.backUp()
		})
	}
}

package windowtest

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"hearth/app/internal/apptest"
)

// The program behind make demo shows streams, a stuck device and two refusals, and leaves no files.
func TestDemo(t *testing.T) {
	t.Parallel()
	network, _ := apptest.NewNamespaces(t)
	d := newDesktop(t, network)

	program := filepath.Join(t.TempDir(), "demo")
	out, err := exec.Command("go", "build", "-o", program, "hearth/scripts/internal/demo").CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}

	tmp := t.TempDir()
	demo := d.screen.command(t, program, guiBinary(t))
	demo.Env = append(demo.Env, "TMPDIR="+tmp, "DBUS_SESSION_BUS_ADDRESS="+d.session.bus)
	demo.Cancel = func() error { return demo.Process.Signal(os.Interrupt) }
	demo.WaitDelay = time.Minute
	stderr := startProcess(t, demo)

	d.session.wantVisible(t, true, "the demo opens the window")
	for _, text := range []string{"weather", "shopping", "kitchen-tablet"} {
		d.waitForText(text)
	}
	d.press("ctrl+3")
	d.waitForText("An app is out of date")
	d.waitForText("unknown URL")

	if err := demo.Process.Signal(os.Interrupt); err != nil {
		t.Fatal(err)
	}
	if err := demo.Wait(); err != nil {
		t.Fatalf("%v\n%s", err, stderr)
	}
	if left, err := os.ReadDir(tmp); err != nil || len(left) > 0 {
		t.Errorf("the demo has left %v, %v", left, err)
	}
}

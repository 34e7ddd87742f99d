package mishaptest

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"hearth/internal/testutil/ttytest"
)

// commandTimeout ends a command that hangs.
const commandTimeout = 5 * time.Minute

// TestMain runs the tests in namespaces of their own, where they can plug disks in, and where
// a damaged address reaches no other computer.
func TestMain(m *testing.M) {
	const inside = "HEARTH_MISHAP_NAMESPACE"
	if os.Getenv("HEARTH_BIN") == "" {
		os.Exit(m.Run())
	}
	if os.Getenv(inside) != "" {
		if err := enableLoopback(); err != nil {
			fmt.Fprintln(os.Stderr, "enabling the loopback interface:", err)
			os.Exit(1)
		}
		os.Exit(m.Run())
	}

	cmd := exec.Command("/proc/self/exe", os.Args[1:]...)
	cmd.Env = append(os.Environ(), inside+"=1")
	cmd.Stdout = os.Stdout
	cmd.Stderr = os.Stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNS | syscall.CLONE_NEWNET, Pdeathsig: syscall.SIGKILL}
	if os.Getuid() != 0 {
		cmd.SysProcAttr.Cloneflags = syscall.CLONE_NEWUSER
		cmd.SysProcAttr.UidMappings = []syscall.SysProcIDMap{{HostID: os.Getuid(), Size: 1}}
		cmd.SysProcAttr.GidMappings = []syscall.SysProcIDMap{{HostID: os.Getgid(), Size: 1}}
	}

	if err := cmd.Run(); err != nil {
		fmt.Fprintln(os.Stderr, "testing in namespaces:", err)
		os.Exit(1)
	}
}

func enableLoopback() error {
	socket, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM, 0)
	if err != nil {
		return err
	}
	defer unix.Close(socket)

	request, err := unix.NewIfreq("lo")
	if err != nil {
		return err
	}
	request.SetUint16(unix.IFF_UP)
	return unix.IoctlIfreq(socket, unix.SIOCSIFFLAGS, request)
}

func (h *household) check(err error) {
	h.t.Helper()
	if err != nil {
		h.t.Fatal(err)
	}
}

func (h *household) command(ctx context.Context, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, os.Getenv("HEARTH_BIN"), args...)
	cmd.Dir = h.root
	cmd.Env = append(os.Environ(), "HEARTH_KEYRING=off", "HEARTH_DATA="+h.path("unused"))
	cmd.Env = append(cmd.Env, "GOGC=800") // most commands then end before their first collection
	return cmd
}

// result is the outcome of a command that has exited with 0 or 1.
type result struct {
	ok     bool
	stdout string
	output string // with standard error
}

// quietly runs a command that may fail.
func (h *household) quietly(args ...string) result {
	h.t.Helper()
	ctx, cancel := context.WithTimeout(h.t.Context(), commandTimeout)
	defer cancel()

	var stdout, stderr strings.Builder
	cmd := h.command(ctx, args...)
	cmd.Stdout = &stdout
	cmd.Stderr = &stderr
	err := cmd.Run()

	r := result{ok: err == nil, stdout: stdout.String(), output: stdout.String() + stderr.String()}
	if err != nil && cmd.ProcessState.ExitCode() != 1 {
		h.t.Fatalf("hearth %s: %v\n%s", strings.Join(args, " "), err, r.output)
	}
	return r
}

// try is like quietly, and records the command.
func (h *household) try(args ...string) result {
	h.t.Helper()
	r := h.quietly(args...)
	h.note("hearth %s (ok: %t)\n%s", strings.Join(args, " "), r.ok, r.output)
	return r
}

// run runs a command that must succeed.
func (h *household) run(args ...string) result {
	h.t.Helper()
	r := h.try(args...)
	if !r.ok {
		h.t.Fatalf("hearth %s failed:\n%s", strings.Join(args, " "), r.output)
	}
	return r
}

// confirm runs a command in a terminal. At its first question, it calls meanwhile with the
// output so far. It answers every question with yes.
func (h *household) confirm(meanwhile func(shown string), args ...string) {
	h.t.Helper()
	ctx, cancel := context.WithTimeout(h.t.Context(), commandTimeout)
	defer cancel()

	keyboard, terminal := ttytest.Open(h.t)
	defer keyboard.Close()
	defer terminal.Close()

	cmd := h.command(ctx, args...)
	output, err := cmd.StdoutPipe()
	h.check(err)
	cmd.Stdin = terminal
	cmd.Stderr = cmd.Stdout
	h.check(cmd.Start())

	var shown []byte
	for reader := bufio.NewReader(output); ; {
		b, err := reader.ReadByte()
		if errors.Is(err, io.EOF) {
			break
		}
		h.check(err)

		shown = append(shown, b)
		if bytes.HasSuffix(shown, []byte("[y/N] ")) {
			meanwhile(string(shown))
			meanwhile = func(string) {}
			fmt.Fprintln(keyboard, "y")
		}
	}

	err = cmd.Wait()
	h.note("hearth %s (error: %v)\n%s", strings.Join(args, " "), err, shown)
	if err != nil && (h.flips == 0 || cmd.ProcessState.ExitCode() != 1) {
		h.t.Fatalf("hearth %s: %v\n%s", strings.Join(args, " "), err, shown)
	}
}

// relay is a running relay.
type relay struct {
	data, url string
	cmd       *exec.Cmd
	log       strings.Builder // may be read once it has stopped
	ended     map[string]bool // the streams that a move is known to have ended
}

// serve runs a relay on loopback until it is stopped or the test ends.
func (h *household) serve(data string) *relay {
	h.t.Helper()
	r := h.listen(data, "serve", "--listen", "127.0.0.1:0", "--log-level", "error")
	if r.url == "" {
		h.t.Fatalf("the relay on %s did not start:\n%s", data, &r.log)
	}
	return r
}

// listen starts a relay or a link. Its URL is empty if it has refused to start.
func (h *household) listen(data string, args ...string) *relay {
	h.t.Helper()
	cmd := h.command(context.Background(), append(args, "--data", data)...)
	r := &relay{data: data, cmd: cmd, ended: make(map[string]bool)}
	cmd.Stderr = &r.log
	stdout, err := cmd.StdoutPipe()
	h.check(err)
	h.check(cmd.Start())
	h.t.Cleanup(r.stop)

	line, err := bufio.NewReader(stdout).ReadString('\n')
	if err != nil {
		r.stop()
		return r
	}
	r.url = strings.TrimSpace(strings.TrimPrefix(line, "listening on "))
	return r
}

func (r *relay) stop() {
	if r.cmd.ProcessState == nil {
		r.cmd.Process.Signal(os.Interrupt)
		r.cmd.Wait()
	}
}

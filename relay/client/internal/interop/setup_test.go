// Package interop runs the Go client beside the Rust and JavaScript clients, against Hearth and
// efema-server. "make interop", "make test-node" and "make bench-client" build the programs and pass their paths.
package interop

import (
	"context"
	"crypto/rand"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"hearth/internal/testutil/needtest"
	"hearth/relay/client"
)

var (
	hearthProgram = flag.String("hearth", "", "path of hearth")
	peerProgram   = flag.String("peer", "", "path of efema-server")
	deviceProgram = flag.String("device", "", "path of rust-device")
	jsPackage     = flag.String("js", "", "folder of the compiled JavaScript client")
)

var relayNames = []string{"hearth", "efema-server"}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// relay is a relay process on a loopback port.
type relay struct {
	client.Relay
	name, data string
	stop       func()
}

// startRelay starts the named relay on a data folder, with a new access key.
func startRelay(t testing.TB, name, data string, flags ...string) relay {
	program, addKey := *hearthProgram, []string{"keys", "add", rand.Text()}
	if name != "hearth" {
		program, addKey = *peerProgram, []string{"keys", "add", "default", "write"}
		flags = append(flags, "--rate", "1000000")
	}
	needtest.Target(t, "interop", program)

	key, err := exec.Command(program, append(addKey, "--data", data)...).Output()
	check(t, err)
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	check(t, err)
	defer log.Close()
	cmd := exec.Command(program, append([]string{"serve", "--listen", "127.0.0.1:0", "--data", data}, flags...)...)
	cmd.Stdout, cmd.Stderr = log, log
	check(t, cmd.Start())
	r := relay{name: name, data: data, stop: sync.OnceFunc(func() {
		cmd.Process.Kill()
		cmd.Wait()
	})}
	t.Cleanup(r.stop)
	address := regexp.MustCompile(`(127\.0\.0\.1:[1-9]\d*)\D`)
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(10 * time.Millisecond) {
		text, _ := os.ReadFile(log.Name())
		if match := address.FindSubmatch(text); match != nil {
			r.URL, r.AccessKey = "http://"+string(match[1]), strings.TrimSpace(string(key))
			return r
		}
		if time.Now().After(deadline) {
			t.Fatalf("%s did not start: %s", name, text)
		}
	}
}

// options returns the options of a new device.
func (r relay) options(t testing.TB, stream, passphrase string) client.Options {
	return client.Options{Relay: r.Relay, Stream: stream, State: filepath.Join(t.TempDir(), "state"), Passphrase: passphrase, Create: true, Epoch: 1}
}

// command opens a stream, performs one operation and closes it. The zero command pulls.
type command struct {
	push       []string
	group      int // items per call
	passphrase string
}

type entry struct {
	seq  uint64
	own  bool
	item string
}

// device runs a command and returns the entries pulled and the time spent after opening.
type device func(context.Context, client.Options, command) ([]entry, time.Duration, error)

func (d device) must(t testing.TB, o client.Options, c command) []entry {
	t.Helper()
	entries, _, err := d(t.Context(), o, c)
	check(t, err)
	return entries
}

func rustDevice(ctx context.Context, o client.Options, c command) ([]entry, time.Duration, error) {
	cmd := exec.CommandContext(ctx, *deviceProgram, o.Relay.URL, o.Relay.AccessKey, o.Stream, o.State, o.Passphrase)
	switch {
	case c.push != nil:
		cmd.Args, cmd.Stdin = append(cmd.Args, "push", strconv.Itoa(c.group)), strings.NewReader(strings.Join(c.push, "\n")+"\n")
	case c.passphrase != "":
		cmd.Args = append(cmd.Args, "passphrase", c.passphrase)
	default:
		cmd.Args = append(cmd.Args, "pull")
	}
	out, err := cmd.CombinedOutput()
	if err != nil {
		return nil, 0, fmt.Errorf("rust-device: %w: %s", err, out)
	}
	var entries []entry
	lines := strings.Split(string(out), "\n")
	for _, line := range lines[:len(lines)-1] {
		fields := strings.SplitN(line, " ", 3)
		seq, _ := strconv.ParseUint(fields[0], 10, 64)
		entries = append(entries, entry{seq, fields[1] == "true", fields[2]})
	}
	elapsed, err := time.ParseDuration(lines[len(lines)-1] + "ns")
	return entries, elapsed, err
}

func goDevice(ctx context.Context, o client.Options, c command) (entries []entry, _ time.Duration, _ error) {
	var items [][]byte
	for _, item := range c.push {
		items = append(items, []byte(item))
	}
	s, err := client.Open(ctx, o)
	if err != nil {
		return nil, 0, err
	}
	defer s.Close()
	start := time.Now()
	switch {
	case c.push != nil:
		for group := range slices.Chunk(items, c.group) {
			if err = errors.Join(s.Push(group...), s.Flush(ctx)); err != nil {
				break
			}
		}
	case c.passphrase != "":
		err = s.ChangePassphrase(ctx, c.passphrase)
	default:
		entries, err = pull(ctx, s)
	}
	return entries, time.Since(start), err
}

// pull acknowledges every 1,000 entries, as often as the Rust device.
func pull(ctx context.Context, s *client.Stream) (entries []entry, _ error) {
	var last client.Cursor
	for e, err := range s.Pull(ctx) {
		entries, last = append(entries, entry{e.Cursor.Seq, e.Own, string(e.Data)}), e.Cursor
		if err == nil && len(entries)%1000 == 0 {
			err = s.Ack(last)
		}
		if err != nil {
			return nil, err
		}
	}
	return entries, s.Ack(last)
}

// itemsOf returns the items of the entries with the given own flag.
func itemsOf(entries []entry, own bool) (items []string) {
	for _, e := range entries {
		if e.own == own {
			items = append(items, e.item)
		}
	}
	return items
}

func wantItems(t testing.TB, got []string, want ...string) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Fatalf("got %d items, want %d: %.200s", len(got), len(want), fmt.Sprintf("%.20q", got))
	}
}

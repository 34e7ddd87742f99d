package interop

import (
	"bufio"
	"bytes"
	"encoding/hex"
	"flag"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"hearth/internal/testutil/needtest"
	"hearth/relay/client"
)

var updateSeeds = flag.Uint64("seeds", 2, "number of seeds in the test of updates")

const lastEpoch = 3

// The states of a device's line. The last two end after one append has reached the relay.
const (
	lineUp int32 = iota
	lineDown
	loseResponse
	killSender
)

// todoDevice is a process with a to-do list, behind its own proxy. It answers the commands
// "add TASK", "sync", "wake", "recover" and "list" with one line each.
type todoDevice struct {
	t       *testing.T
	name    string
	command []string // without the epoch
	epoch   uint32
	pushed  []string

	line    atomic.Int32
	asleep  atomic.Bool // a long poll that fails stays silent
	target  atomic.Pointer[url.URL]
	process atomic.Pointer[exec.Cmd]
	in      io.Writer
	out     *bufio.Reader
}

func newTodoDevice(t *testing.T, r relay, key []byte, name string, program ...string) *todoDevice {
	d := &todoDevice{t: t, name: name, epoch: 1}
	d.setRelay(r)
	proxy := httptest.NewServer(d.proxy())
	t.Cleanup(proxy.Close)

	d.command = slices.Concat(program, []string{proxy.URL, r.AccessKey, filepath.Join(t.TempDir(), "state"), hex.EncodeToString(key)})
	d.restart()
	t.Cleanup(d.kill)
	d.do("sync", "ok")
	return d
}

func (d *todoDevice) setRelay(r relay) {
	target, err := url.Parse(r.URL)
	check(d.t, err)
	d.target.Store(target)
}

func (d *todoDevice) proxy() http.HandlerFunc {
	forward := &httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) { r.SetURL(d.target.Load()) },
		ErrorHandler: func(w http.ResponseWriter, r *http.Request, _ error) {
			if d.asleep.Load() && r.URL.Path == "/v1/wait" {
				<-r.Context().Done()
			}
			w.WriteHeader(http.StatusBadGateway)
		},
	}

	return func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		r.Body = io.NopCloser(bytes.NewReader(body))
		process := d.process.Load()

		switch line := d.line.Load(); {
		case err != nil, line == lineDown, r.Header.Get("Upgrade") != "":
		case line == lineUp, r.Method != http.MethodPost:
			forward.ServeHTTP(w, r)
			return
		default:
			d.line.CompareAndSwap(line, lineDown)
			forward.ServeHTTP(httptest.NewRecorder(), r)
			if line == killSender {
				process.Process.Kill()
			}
		}
		panic(http.ErrAbortHandler)
	}
}

func (d *todoDevice) kill() {
	if cmd := d.process.Load(); cmd != nil {
		cmd.Process.Kill()
		cmd.Wait()
	}
}

func (d *todoDevice) restart() {
	d.kill()
	cmd := exec.Command(d.command[0], d.command[1:]...)
	cmd.Args = append(cmd.Args, fmt.Sprint(d.epoch))
	cmd.Stderr = d.t.Output()
	in, err := cmd.StdinPipe()
	check(d.t, err)
	out, err := cmd.StdoutPipe()
	check(d.t, err)
	check(d.t, cmd.Start())

	d.in = in
	d.out = bufio.NewReader(out)
	d.process.Store(cmd)
}

// do runs a command, and expects one of the answers. A killed device answers "".
func (d *todoDevice) do(command string, answers ...string) {
	d.t.Helper()
	fmt.Fprintln(d.in, command)
	got, _ := d.out.ReadString('\n')
	if !slices.Contains(answers, strings.TrimSpace(got)) {
		d.t.Fatalf("%s in epoch %d answered %q with %q, want one of %q", d.name, d.epoch, command, got, answers)
	}
}

// add pushes a task that names its device, number and epoch.
func (d *todoDevice) add() {
	task := fmt.Sprintf("%s/%d@%d", d.name, len(d.pushed), d.epoch)
	d.pushed = append(d.pushed, task)
	d.do("add "+task, "ok")
}

// step takes one random step while the app's newest version has the epoch released.
func (d *todoDevice) step(random *rand.Rand, released uint32) {
	switch random.IntN(10) {
	case 0:
		d.line.Store(lineDown)
		d.epoch = released
		d.restart()
	case 1:
		d.line.Store(killSender)
		d.do("sync", "", "ok", "newer_epoch", "unavailable")
		d.line.Store(lineDown)
		d.restart()
	case 2:
		d.line.Store(loseResponse)
		d.add()
		d.do("sync", "ok", "newer_epoch", "unavailable") // a running read may still bring the item
	case 3, 4:
		d.line.Store(lineUp)
		d.do("sync", "ok", "newer_epoch")
	case 5:
		d.line.Store(lineDown)
	default:
		d.add()
	}
}

// Go and JavaScript devices share a to-do list through offline edits, lost responses, kills and two
// updates. Every item arrives once, in its device's order, and in the format of its epoch.
// The devices then go through restores.
func TestGoAndJavaScriptSurviveUpdates(t *testing.T) {
	needtest.Target(t, "test-node", *jsPackage)
	converted := make(map[string]int)
	for seed := range *updateSeeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			eachRelay(t, func(t *testing.T, r relay) { runUpdates(t, r, seed, converted) })
		})
	}

	t.Log("converted items:", converted)
	if converted["go"] == 0 || converted["js"] == 0 {
		t.Error("the steps must make both clients convert items")
	}
}

// runUpdates runs one seed, and counts the converted items by language.
func runUpdates(t *testing.T, r relay, seed uint64, converted map[string]int) {
	options := r.options(t, "todo", "passphrase")
	creator, err := client.Open(t.Context(), options)
	check(t, err)
	options.Key = creator.Key()
	check(t, creator.Close())

	script := filepath.Join(*jsPackage, "test", "todo.js")
	devices := []*todoDevice{
		newTodoDevice(t, r, options.Key, "go1", os.Args[0], "todo"),
		newTodoDevice(t, r, options.Key, "go2", os.Args[0], "todo"),
		newTodoDevice(t, r, options.Key, "js1", "node", script),
		newTodoDevice(t, r, options.Key, "js2", "node", script),
	}

	random := rand.New(rand.NewPCG(seed, 0))
	for released := uint32(1); released <= lastEpoch; released++ {
		for range 70 {
			devices[random.IntN(len(devices))].step(random, released)
		}
	}

	for _, d := range devices {
		d.line.Store(lineUp)
		d.epoch = lastEpoch
		d.restart()
		d.do("sync", "ok")
	}

	options.Epoch = lastEpoch
	reader, err := client.Open(t.Context(), options)
	check(t, err)
	defer reader.Close()

	stored := make(map[string][]string)
	for e, err := range reader.Pull(t.Context()) {
		check(t, err)
		task, err := decodeTask(e.Epoch, e.Data)
		check(t, err)

		name, _, _ := strings.Cut(task, "/")
		stored[name] = append(stored[name], task)
		if !strings.HasSuffix(task, fmt.Sprint("@", e.Epoch)) {
			converted[name[:2]]++
		}
	}

	all := slices.Concat(slices.Collect(maps.Values(stored))...)
	slices.Sort(all)
	for _, d := range devices {
		if !slices.Equal(stored[d.name], d.pushed) {
			t.Errorf("the stream has %v, want %v", stored[d.name], d.pushed)
		}
		d.do("sync", "ok")
		d.do("list", strings.Join(all, " "))
	}

	if r.name == "hearth" {
		runRestores(t, r, options, devices, random)
	}
}

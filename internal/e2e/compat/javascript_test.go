package compat

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"hearth/internal/testutil/needtest"
)

// jsClient is the name of the bundled JavaScript client in a build's folder.
const jsClient = "client.mjs"

// jsDevice runs testdata/device.mjs.
type jsDevice struct {
	build     string // folder with the client
	store     string
	key       string // in hex; empty for the passphrase
	accessKey string // empty for none
	epoch     string // empty for none, which clients after release 0.12 refuse
}

// firstJSDevice returns a device of p with an empty store, whose app has never raised its epoch.
// The app names no epoch if the client allows that.
func (p *program) firstJSDevice(t *testing.T) jsDevice {
	device := jsDevice{build: p.build, store: t.TempDir()}
	if p.isAfterTwelfthRelease() {
		device.epoch = "0"
	}
	return device
}

// jsState is the output of testdata/device.mjs.
type jsState struct {
	Key          string
	Items        []string
	FromSnapshot int // number of items
	Queued       int
}

// run pushes items in the mode "online" or "offline".
func (d jsDevice) run(t *testing.T, mode, url string, items ...string) jsState {
	t.Helper()
	cmd := d.command(t, mode, url, items...)
	cmd.Stderr = t.Output()
	out, err := cmd.Output()
	check(t, err)

	var state jsState
	check(t, json.Unmarshal(out, &state))
	return state
}

func (d jsDevice) command(t *testing.T, mode, url string, items ...string) *exec.Cmd {
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute) // the client retries forever
	t.Cleanup(cancel)

	args := []string{"testdata/device.mjs", filepath.Join(d.build, jsClient), url, d.store, mode}
	cmd := exec.CommandContext(ctx, "node", append(args, items...)...)
	cmd.Env = append(os.Environ(), "KEY="+d.key, "ACCESS_KEY="+d.accessKey, "EPOCH="+d.epoch, "PASSPHRASE="+passphrase)
	return cmd
}

// needJavaScript checks that p has the JavaScript client, and returns a relay that is always unavailable.
func needJavaScript(t *testing.T, p *program) (away *httptest.Server) {
	if _, err := os.Stat(filepath.Join(p.build, jsClient)); err != nil {
		needtest.Missing(t, "needs Node: %v", err)
	}
	return unavailableRelay(t)
}

// itemsForSnapshot returns enough items to make a snapshot due.
func itemsForSnapshot() []string {
	items := make([]string, 1000)
	for i := range items {
		items[i] = fmt.Sprint("item ", i)
	}
	return items
}

// The current JavaScript client continues with the release's stored key, snapshot, later entries
// and queue. A new device starts at the snapshot that the release uploaded.
// The release's items have epoch 0.
func TestReleasedJavaScriptStore(t *testing.T) {
	t.Parallel()
	withAndWithoutKey(t, testReleasedJavaScriptStore)
}

func testReleasedJavaScriptStore(t *testing.T, addKey keyAdder) {
	released, current := programsAfterThirdRelease(t)
	current.data = released.data
	away := needJavaScript(t, current)
	saved := itemsForSnapshot()

	stop := released.serve(t)
	accessKey := addKey(t, released)
	device := released.firstJSDevice(t)
	device.accessKey = accessKey
	device.key = device.run(t, "online", released.url, saved...).Key
	device.run(t, "online", released.url, "after the snapshot")
	stop()

	// The first item becomes the next batch, and the others wait behind it.
	device.run(t, "offline", away.URL, "queued 1")
	device.run(t, "offline", away.URL, "queued 2", "queued 3")

	want := jsState{
		Key:          device.key,
		Items:        slices.Concat(saved, []string{"after the snapshot", "queued 1", "queued 2", "queued 3"}),
		FromSnapshot: len(saved),
		Queued:       3,
	}
	wantState := func(name string, got jsState) {
		t.Helper()
		if diff := cmp.Diff(want, got); diff != "" {
			t.Fatalf("%s (-want +got):\n%.2000s", name, diff)
		}
	}

	device.build = current.build
	device.epoch = "0"
	if released.isAfterTwelfthRelease() {
		device.wantClosedForOtherKey(t, away.URL)
	}
	wantState("offline", device.run(t, "offline", away.URL))

	current.serve(t)
	want.Queued = 0
	wantState("online", device.run(t, "online", current.url))

	newDevice := jsDevice{build: current.build, store: t.TempDir(), accessKey: accessKey, epoch: "0"}
	wantState("new device", newDevice.run(t, "online", current.url))

	newDevice = jsDevice{build: current.build, store: t.TempDir(), key: device.key, accessKey: accessKey, epoch: "1"}
	wantState("new device with a later epoch", newDevice.run(t, "online", current.url))

	if released.isNewestRelease() {
		device.build = released.build
		wantState("release again", device.run(t, "online", current.url))
	}

	// The key entry comes first, and no item was sent twice.
	current.await(t, fmt.Sprintf(`"head": %d,`, 1+len(want.Items)), 1, "streams", "--json")
}

// wantClosedForOtherKey checks that the store of d has the hash of an access key. Another key
// then cannot open the store while the relay at url is away.
func (d jsDevice) wantClosedForOtherKey(t *testing.T, url string) {
	t.Helper()
	d.accessKey = otherAccessKey
	out, err := d.command(t, "offline", url).CombinedOutput()
	if err == nil || !strings.Contains(string(out), "the access key has changed") {
		t.Errorf("another access key got %v and %.500q, want a closed store", err, out)
	}
}

// An app with an epoch converts the release's queue and draft. The newest release reads the result.
func TestJavaScriptEpochsWithRelease(t *testing.T) {
	t.Parallel()
	released, current := programsAfterFourthRelease(t)
	away := needJavaScript(t, current)
	current.serve(t)

	joined := released.firstJSDevice(t)
	joined.key = joined.run(t, "online", current.url).Key
	joined.run(t, "offline", away.URL, "queued")
	draft := released.firstJSDevice(t)
	draft.key = joined.key
	draft.run(t, "offline", away.URL, "draft")

	updated := jsDevice{build: current.build, store: t.TempDir(), key: joined.key, epoch: "1"}
	saved := itemsForSnapshot()
	updated.run(t, "online", current.url, saved...)
	for _, old := range []jsDevice{joined, draft} {
		updated.store = old.store
		if got := updated.run(t, "online", current.url); got.FromSnapshot != len(saved) {
			t.Errorf("%d items came from the snapshot, want %d", got.FromSnapshot, len(saved))
		}
	}

	reader := jsDevice{build: current.build, store: t.TempDir(), key: joined.key, epoch: "1"}
	if released.isNewestRelease() {
		reader.build = released.build
	}
	want := jsState{Key: joined.key, Items: append(saved, "queued from 0", "draft from 0"), FromSnapshot: len(saved)}
	if diff := cmp.Diff(want, reader.run(t, "online", current.url)); diff != "" {
		t.Errorf("the reader's state (-want +got):\n%.2000s", diff)
	}
}

// The release's app without an epoch has learned the stream's epoch 1, so its queued item has that
// epoch. An app with epoch 1 sends the item unchanged, and a later app converts it from epoch 1.
func TestReleasedJavaScriptQueueInStreamEpoch(t *testing.T) {
	t.Parallel()
	for epoch, sent := range map[string]string{"1": "queued", "2": "queued from 1"} {
		t.Run("epoch "+epoch, func(t *testing.T) {
			t.Parallel()
			released, current := programsAfterThirdRelease(t)
			if released.isAfterTwelfthRelease() {
				t.Skip("the release's apps always have an epoch")
			}
			away := needJavaScript(t, current)
			current.serve(t)

			other := jsDevice{build: current.build, store: t.TempDir(), epoch: "1"}
			other.key = other.run(t, "online", current.url).Key
			device := jsDevice{build: released.build, store: t.TempDir(), key: other.key}
			device.run(t, "online", current.url, "sent")
			device.run(t, "offline", away.URL, "queued")

			other.epoch = epoch
			other.run(t, "online", current.url, "updated")

			device.build = current.build
			device.epoch = epoch
			device.run(t, "online", current.url)

			want := jsState{Key: other.key, Items: []string{"sent", "updated", sent}}
			if diff := cmp.Diff(want, other.run(t, "online", current.url)); diff != "" {
				t.Errorf("the other device's state (-want +got):\n%s", diff)
			}
		})
	}
}

func TestReleasedJavaScriptEpochs(t *testing.T) {
	t.Parallel()
	released, current := programsAfterFifthRelease(t)
	testJavaScriptEpochs(t, current, released, current)
}

func TestJavaScriptEpochsAcrossVersions(t *testing.T) {
	t.Parallel()
	bothWays(t, func(t *testing.T, writer, reader *program) { testJavaScriptEpochs(t, writer, writer, reader) })
}

// testJavaScriptEpochs checks that the reader's client continues with the writer's store and snapshot,
// which have an epoch, also after an update of the app.
func testJavaScriptEpochs(t *testing.T, relay, writer, reader *program) {
	away := needJavaScript(t, reader)
	relay.serve(t)
	saved := itemsForSnapshot()

	device := jsDevice{build: writer.build, store: t.TempDir(), epoch: "1"}
	device.key = device.run(t, "online", relay.url, saved...).Key
	device.run(t, "offline", away.URL, "queued")

	wantState := func(name string, got jsState, queued int, last ...string) {
		t.Helper()
		want := jsState{Key: device.key, Items: slices.Concat(saved, last), FromSnapshot: len(saved), Queued: queued}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Fatalf("%s (-want +got):\n%.2000s", name, diff)
		}
	}

	device.build = reader.build
	wantState("offline", device.run(t, "offline", away.URL), 1, "queued")

	newDevice := jsDevice{build: reader.build, store: t.TempDir(), key: device.key, epoch: "2"}
	newDevice.run(t, "online", relay.url, "updated")
	device.epoch = "2"
	device.run(t, "online", relay.url)
	wantState("new device", newDevice.run(t, "online", relay.url), 0, "updated", "queued from 1")
}

package compat

import (
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"hearth/relay/client"
	"hearth/relay/protocol"
)

// "hearth read" prints the release's entries as the release does. With the newest release, the
// command and the relay may also differ in their versions.
func TestReleasedEntries(t *testing.T) {
	t.Parallel()
	released, current := programsAfterFifthRelease(t)
	secret := secretFile(t, passphrase)
	released.populate(t)
	stop := released.serve(t)
	released.run(t, "append", "list", "buy milk")
	released.run(t, "append", "list", `{"room":"attic"}`)
	released.run(t, "append", "diary", "dear diary", "--passphrase-file", secret)
	stop()

	check(t, os.CopyFS(current.data, os.DirFS(released.data)))
	released.serve(t)
	current.serve(t)

	readers := []*program{current}
	if released.isNewestRelease() {
		readers = append(readers, current.on(released.data), released.on(current.data))
	}

	for _, args := range [][]string{
		{"read", "notes"},
		{"read", "list", "--json"},
		{"read", "list", "--csv", "--since", "2h"},
		{"read", "house", "--match", "door front", "--last", "1"},
		{"read", "diary", "--passphrase-file", secret},
		{"follow", "diary", "--once", "--passphrase-file", secret},
	} {
		want := released.run(t, args...)
		for _, p := range readers {
			if got := p.run(t, args...); got != want || got == "" {
				t.Errorf("%q printed %.200q, want %.200q", args, got, want)
			}
		}
	}

	if !released.isNewestRelease() {
		return
	}

	for search, want := range map[string]string{"room=attic": `{"room":"attic"}` + "\n", `"room": "att"`: ""} {
		if got := current.on(released.data).run(t, "read", "list", "--search", search); got != want {
			t.Errorf("%s printed %q with the released relay, want %q", search, got, want)
		}
	}

	latest := current.on(released.data).run(t, "read", "list", "--search", "room=", "--search", "attic", "--latest-by", "room")
	if !strings.HasSuffix(latest, `{"room":"attic"}`+"\n") {
		t.Errorf("--latest-by printed %q with the released relay", latest)
	}
}

// Both versions print the same groups and chosen columns.
func TestReductionOutput(t *testing.T) {
	t.Parallel()
	released, current := programsOfNewestRelease(t)
	stop := released.serve(t)
	released.run(t, "publish", "house", `{"type":"climate","room":"attic","celsius":12,"fan":"on"}`)
	released.run(t, "publish", "house", `{"type":"climate","room":"hall","celsius":20}`)
	released.run(t, "publish", "house", `{"type":"climate","room":"attic","celsius":13.5,"fan":"off"}`)
	stop()

	check(t, os.CopyFS(current.data, os.DirFS(released.data)))
	released.serve(t)
	current.serve(t)

	read := []string{"read", "house", "--latest-by", "room", "--csv", "--columns", "celsius,fan"}
	want := released.await(t, `,13.5,"off"`, 1, read...)
	for _, p := range []*program{current, current.on(released.data), released.on(current.data)} {
		if got := p.run(t, read...); got != want {
			t.Errorf("%q printed %q, want %q", read, got, want)
		}
	}
}

// addedNumbers matches the members and columns that numbers and changes have gained at the ends of their lines.
var addedNumbers = map[string]*regexp.Regexp{
	"--stats --json":   regexp.MustCompile(`,"time_mean":[^,]*,"seconds":[^,]*,"skipped":0`),
	"--stats --csv":    regexp.MustCompile(`(,[^,\n]*){3}\r`),
	"--changes --json": regexp.MustCompile(`,"cut":null`),
	"--changes --csv":  regexp.MustCompile(`,(cut)?\r`),
}

// Both versions print the same numbers and changes of a field, in the same places.
func TestNumbersOutput(t *testing.T) {
	t.Parallel()
	released, current := programsOfNewestRelease(t)
	stop := released.serve(t)
	released.run(t, "publish", "house", `{"type":"climate","room":"attic","celsius":12,"fan":"on"}`)
	released.run(t, "publish", "house", `{"type":"climate","room":"attic","celsius":13.5,"fan":"on"}`)
	released.run(t, "publish", "house", `{"type":"climate","room":"attic","celsius":9,"fan":"off"}`)
	released.run(t, "publish", "house", `{"type":"climate","room":"hall","celsius":20,"fan":"off"}`)
	stop()

	check(t, os.CopyFS(current.data, os.DirFS(released.data)))
	released.serve(t)
	current.serve(t)

	for _, flags := range []string{
		"--stats celsius --json",
		"--stats celsius --group-by room --per day --json",
		"--stats celsius --group-by room --per month --csv",
		"--changes fan --group-by room --json",
		"--changes fan --csv",
	} {
		read := strings.Fields("read house " + flags)
		want := strings.ReplaceAll(released.run(t, read...), "\r", "")
		for _, p := range []*program{current, current.on(released.data), released.on(current.data)} {
			got := p.run(t, read...)
			if p.build == current.build {
				got = addedNumbers[read[2]+" "+read[len(read)-1]].ReplaceAllString(got, "")
			}
			if got = strings.ReplaceAll(got, "\r", ""); got != want || got == "" {
				t.Errorf("%q printed %q, want %q", read, got, want)
			}
		}
	}
}

// A linked computer without the owner's rights appends and reads with a relay of the other version.
func TestReadAcrossVersions(t *testing.T) {
	t.Parallel()
	bothWays(t, func(t *testing.T, relay, laptop *program) {
		secret := secretFile(t, passphrase)
		relay.serve(t, "--share")
		laptop.link(t, relay)

		relay.run(t, "append", "diary", "first", "--passphrase-file", secret)
		if got := laptop.run(t, "append", "diary", "second", "--passphrase-file", secret); got != "3\n" {
			t.Errorf("got position %q, want 3", got)
		}
		relay.run(t, "publish", "house", `{"type":"door.opened"}`)

		for _, p := range []*program{relay, laptop} {
			p.await(t, "first\nsecond\n", 1, "read", "diary", "--passphrase-file", secret)
			p.await(t, "door.opened", 1, "read", "house")
		}
	})
}

// The current relay knows how far a device has fetched from the release.
func TestReleasedFetchRecords(t *testing.T) {
	t.Parallel()
	released, current := programsAfterFifthRelease(t)
	current.data = released.data

	stop := released.serve(t)
	key := field(t, released.run(t, "keys", "add", "tablet", "--json"), "key")
	released.run(t, "append", "list", "fetched")
	released.send(t, key, http.MethodGet, "/v1/streams/list/entries", "")
	released.run(t, "append", "list", "not fetched")
	stream := released.await(t, `"tablet"`, 1, "streams", "list", "--json")
	fetches := released.get(t, "/admin/fetches")
	stop()

	compareJSON(t, "streams list", stream, current.run(t, "streams", "list", "--json"))
	current.serve(t)
	compareJSON(t, "/admin/fetches", fetches, current.get(t, "/admin/fetches"))
}

// Devices that the release has refused stay refused, each until its own remedy.
func TestReleasedDeviceStates(t *testing.T) {
	t.Parallel()
	released, current := programsAfterEleventhRelease(t)
	current.data = released.data
	const entries = "/v1/streams/list/entries"
	list := []string{"keys", "list", "--json"}

	stop := released.serve(t)
	reader := field(t, released.run(t, "keys", "add", "reader", "--json"), "key")
	writer := field(t, released.run(t, "keys", "add", "writer", "--json"), "key")
	released.run(t, "append", "list", "milk", "--epoch", "2")

	// The reader has the cursor of another stream, and the writer has epoch 1.
	cursor := "1." + strings.Repeat("a", 32) + "." + strings.Repeat("b", 64)
	released.send(t, reader, http.MethodGet, entries+"?after="+cursor, "")
	released.send(t, writer, http.MethodPost, entries, "\xa2\x00\x01\x01\x81\x45hello")
	released.await(t, `"refusal":`, 2, list...)
	stream := released.run(t, "streams", "list", "--json")
	stop()
	keys := released.await(t, `"refusal":`, 2, list...)

	compareJSON(t, "keys list", keys, current.run(t, list...))
	current.serve(t)
	compareJSON(t, "keys list", keys, current.run(t, list...))
	compareJSON(t, "streams list", stream, current.run(t, "streams", "list", "--json"))

	// A read ends only the reader's refusal.
	current.send(t, writer, http.MethodGet, entries, "")
	current.send(t, reader, http.MethodGet, entries, "")
	current.await(t, `"stream_replaced"`, 0, list...)
	current.await(t, `"epoch_behind"`, 1, list...)

	current.run(t, "keys", "dismiss", "writer")
	current.await(t, `"refusal":`, 0, list...)
}

// A device that the release has found stuck before a newer epoch stays stuck, until it reads on.
func TestReleasedStuckDevice(t *testing.T) {
	t.Parallel()
	released, current := programsAfterTwelfthRelease(t)
	current.data = released.data
	const entries = "/v1/streams/list/entries?after="
	cursor := func(p *program) string { return field(t, p.run(t, "streams", "list", "--json"), "cursor") }

	stop := released.serve(t)
	key := field(t, released.run(t, "keys", "add", "tablet", "--json"), "key")
	released.run(t, "append", "list", "milk", "--epoch", "1")
	stuckAt := cursor(released)
	released.run(t, "append", "list", "bread", "--epoch", "2", "--raise-epoch")
	for range protocol.StuckReads {
		released.send(t, key, http.MethodGet, entries+stuckAt, "")
	}
	status := released.await(t, `"refused_devices"`, 1, "status", "--json")
	stop()
	keys := released.await(t, `"refusal":`, 1, "keys", "list", "--json")

	current.serve(t)
	compareJSON(t, "keys list", keys, current.run(t, "keys", "list", "--json"))
	if released.isNewestRelease() {
		wantMembers(t, "status", status, current.run(t, "status", "--json"))
	}

	current.send(t, key, http.MethodGet, entries+cursor(current), "")
	current.await(t, `"refused_devices"`, 0, "status", "--json")
}

// A job continues at the cursor that the other version has saved.
func TestReleasedCursorFile(t *testing.T) {
	t.Parallel()
	released, current := programsAfterSixthRelease(t)
	current.data = released.data
	cursor := filepath.Join(t.TempDir(), "cursor")

	wantOnly := func(p *program, entry string) {
		t.Helper()
		p.run(t, "append", "list", entry)
		if got := p.run(t, "read", "list", "--cursor-file", cursor); got != entry+"\n" {
			t.Errorf("got %q, want only %q", got, entry)
		}
	}

	stop := released.serve(t)
	wantOnly(released, "before the upgrade")
	stop()

	current.serve(t)
	wantOnly(current, "after the upgrade")
	if released.isNewestRelease() {
		wantOnly(released, "with the earlier command")
	}
}

// After a passphrase change, a linked computer finds the key entry by the release's hint.
func TestReleasedKeyHints(t *testing.T) {
	t.Parallel()
	released, current := programsAfterSeventhRelease(t)
	current.data = released.data
	relay := released.on(t.TempDir())
	stopRelay := relay.serve(t, "--share")
	stopLink := released.link(t, relay)
	relay.run(t, "append", "diary", "dear diary", "--passphrase-file", secretFile(t, passphrase))

	stream, err := client.Open(t.Context(), client.Options{Relay: client.Relay{URL: relay.url}, Stream: "diary", Passphrase: passphrase})
	check(t, err)
	defer stream.Close()
	check(t, stream.ChangePassphrase(t.Context(), "changed"))

	read := []string{"read", "diary", "--passphrase-file", secretFile(t, "changed")}
	released.await(t, "dear diary\n", 1, read...)
	const name = "key-hints.json"
	hints := readFile(t, released.data, name)
	file := filepath.Join(released.data, name)
	check(t, os.Chtimes(file, longAgo, longAgo))
	stopLink()
	stopRelay()

	relay = current.on(relay.data)
	relay.serve(t, "--share")
	current.start(t, "link", "--relay", relay.address(), "--listen", "127.0.0.1:0")
	current.await(t, `"connected"`, 1, "status", "--json")
	current.await(t, "dear diary\n", 1, read...)
	info, err := os.Stat(file)
	check(t, err)
	if !info.ModTime().Equal(longAgo) {
		t.Error("the current program searched for the key entry despite the hint")
	}

	// The check above holds only if a search writes this file.
	check(t, os.Remove(file))
	current.run(t, read...)
	compareJSON(t, name, hints, readFile(t, current.data, name))
}

package interop

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sync/errgroup"

	"hearth/relay/client"
)

func eachRelay(t *testing.T, test func(*testing.T, relay)) {
	for _, name := range relayNames {
		t.Run(name, func(t *testing.T) { test(t, startRelay(t, name, t.TempDir())) })
	}
}

func wantError(t *testing.T, got, want error) {
	t.Helper()
	if !errors.Is(got, want) {
		t.Fatalf("error = %v, want %v", got, want)
	}
}

func TestShareAndChangePassphrase(t *testing.T) {
	items := []string{"", "Grüße", strings.Repeat("a", 100), strings.Repeat(rand.Text(), 100), strings.Repeat("note", client.MaxItem/4)}
	eachRelay(t, func(t *testing.T, r relay) {
		for stream, pair := range map[string][2]device{"go-first": {goDevice, rustDevice}, "rust-first": {rustDevice, goDevice}} {
			a, b := pair[0], pair[1]
			aOptions, bOptions := r.options(t, stream, "fïrst"), r.options(t, stream, "fïrst")
			a.must(t, aOptions, command{push: items, group: 3})
			a.must(t, aOptions, command{passphrase: "second"})
			wantItems(t, itemsOf(b.must(t, bOptions, command{}), false), items...)
			if _, _, err := b(t.Context(), bOptions, command{}); !strings.Contains(strings.ToLower(fmt.Sprint(err)), "wrong") {
				t.Errorf("%s: opening with the old passphrase: %v", stream, err)
			}
			aOptions.Passphrase, bOptions.Passphrase = "second", "second"
			b.must(t, bOptions, command{passphrase: "third"})
			wantItems(t, itemsOf(a.must(t, aOptions, command{}), true), items...)
			aOptions.Passphrase = "third"
			a.must(t, aOptions, command{})
			wantItems(t, itemsOf(a.must(t, r.options(t, stream, "third"), command{}), false), items...)
		}
	})
}

// Four devices create one stream and write to it at the same time.
func TestRace(t *testing.T) {
	const count = 200
	eachRelay(t, func(t *testing.T, r relay) {
		devices := [...]device{goDevice, rustDevice, goDevice, rustDevice}
		var options [len(devices)]client.Options
		var items [len(devices)][]string
		var group errgroup.Group
		for i, d := range devices {
			options[i] = r.options(t, "race", "p")
			for n := range count {
				items[i] = append(items[i], fmt.Sprint(i, n))
			}
			group.Go(func() error {
				_, _, err := d(t.Context(), options[i], command{push: items[i], group: 2})
				return err
			})
		}
		check(t, group.Wait())
		want := devices[0].must(t, r.options(t, "race", "p"), command{})
		for i, d := range devices {
			got := d.must(t, options[i], command{})
			wantItems(t, itemsOf(got, true), items[i]...)
			if len(got) != count*len(devices) || !slices.EqualFunc(got, want, func(a, b entry) bool { return a.seq == b.seq && a.item == b.item }) {
				t.Errorf("device %d read another order: %v", i, got)
			}
		}
	})
}

func TestWaitAndRepeat(t *testing.T) {
	eachRelay(t, func(t *testing.T, r relay) {
		o := r.options(t, "notes", "p")
		s, err := client.Open(t.Context(), o)
		check(t, err)
		woken := make(chan error, 1)
		go func() { woken <- s.Wait(t.Context()) }()
		rust := r.options(t, "notes", "p")
		device(rustDevice).must(t, rust, command{push: []string{"wake"}, group: 1})
		check(t, errors.Join(<-woken, s.Push([]byte("once")), s.Close()))

		// Rolling the state file back has the effect of a lost response.
		queued, err := os.ReadFile(o.State)
		check(t, err)
		for _, item := range []string{"a", "b"} {
			check(t, os.WriteFile(o.State, queued, 0o600))
			device(goDevice).must(t, o, command{push: []string{item}, group: 1})
		}
		wantItems(t, itemsOf(device(rustDevice).must(t, rust, command{}), false), "once", "a", "b")
	})
}

func TestRefusals(t *testing.T) {
	eachRelay(t, func(t *testing.T, r relay) {
		push := command{push: []string{"item"}, group: 1}
		o := r.options(t, "notes", "p")
		run := func(c command, want error) {
			t.Helper()
			o.Relay = r.Relay
			_, _, err := goDevice(t.Context(), o, c)
			wantError(t, err, want)
		}
		run(command{}, nil)
		r.stop()
		backup := t.TempDir()
		check(t, os.CopyFS(backup, os.DirFS(r.data)))
		r = startRelay(t, r.name, r.data)
		run(push, nil)
		run(command{}, nil)
		o.Epoch = 0
		run(push, client.ErrNewerEpoch)
		o.Epoch = 1

		for _, test := range []struct {
			data          string
			before, after error
		}{{backup, client.ErrAhead, client.ErrDiverged}, {t.TempDir(), client.ErrNotFound, client.ErrReplaced}} {
			r = startRelay(t, r.name, test.data)
			run(command{}, test.before)
			device(rustDevice).must(t, r.options(t, "notes", "p"), push)
			run(command{}, test.after)
		}
		r.AccessKey = "efema_" + strings.Repeat("0", 64)
		run(command{}, client.ErrRevoked)
	})
}

// A recreated stream can start with a key entry of a later generation.
func TestRustJoinsRecreatedStream(t *testing.T) {
	eachRelay(t, func(t *testing.T, r relay) {
		o := r.options(t, "notes", "old")
		device(goDevice).must(t, o, command{passphrase: "new"})
		r = startRelay(t, r.name, t.TempDir())
		o.Relay, o.Passphrase = r.Relay, "new"
		s, err := client.Open(t.Context(), o)
		check(t, err)
		check(t, errors.Join(s.Reset(t.Context()), s.Push([]byte("item")), s.Flush(t.Context()), s.Close()))
		wantItems(t, itemsOf(device(rustDevice).must(t, r.options(t, "notes", "new"), command{}), false), "item")
	})
}

func TestPeerLimits(t *testing.T) {
	r := startRelay(t, "efema-server", t.TempDir(), "--max-body", "4KiB", "--space-quota", "16KiB")
	o := r.options(t, "notes", "p")
	push := command{push: slices.Repeat([]string{"item"}, 200), group: 200}
	device(goDevice).must(t, o, push)
	wantItems(t, itemsOf(device(goDevice).must(t, o, command{}), true), push.push...)
	_, _, err := goDevice(t.Context(), o, push)
	wantError(t, err, client.ErrQuota)
}

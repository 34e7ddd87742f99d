package interop

import (
	"context"
	"crypto/rand"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"hearth/internal/testutil/needtest"
	"hearth/relay/client"
)

// jsDevice pushes and then pulls the whole stream. It keeps no state, and reports only the items.
func jsDevice(ctx context.Context, o client.Options, c command) ([]entry, time.Duration, error) {
	script := filepath.Join(*jsPackage, "test", "device.js")
	cmd := exec.CommandContext(ctx, "node", script, o.Relay.URL, o.Relay.AccessKey, o.Stream, o.State, o.Passphrase)
	if c.push != nil {
		cmd.Stdin = strings.NewReader(strings.Join(c.push, "\n") + "\n")
	}

	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, 0, fmt.Errorf("%s: %w: %s", script, err, &stderr)
	}

	var entries []entry
	for line := range strings.Lines(string(out)) {
		entries = append(entries, entry{item: strings.TrimSuffix(line, "\n")})
	}
	return entries, 0, nil
}

// Each client creates a stream, to which all write and which all read. Go and Rust compress.
func TestJavaScriptSharesStreams(t *testing.T) {
	needtest.Target(t, "test-node", *jsPackage)
	names := []string{"javascript", "go"}
	if *deviceProgram != "" {
		names = append(names, "rust")
	}
	devices := map[string]device{"javascript": jsDevice, "go": goDevice, "rust": rustDevice}

	eachRelay(t, func(t *testing.T, r relay) {
		for _, creator := range names {
			t.Run(creator, func(t *testing.T) {
				var want []string
				for _, writer := range slices.Insert(slices.Clone(names), 0, creator) {
					items := []string{"", "Grüße from " + writer, strings.Repeat(rand.Text(), 100)}
					if len(want) == 0 {
						items = append(items, strings.Repeat("note", client.MaxItem/4))
					}
					devices[writer].must(t, r.options(t, creator, "pässphrase"), command{push: items, group: 2})
					want = append(want, items...)
				}

				for _, reader := range names {
					t.Log("reading with", reader)
					got := devices[reader].must(t, r.options(t, creator, "pässphrase"), command{})
					wantItems(t, itemsOf(got, false), want...)
				}
			})
		}
	})
}

// JavaScript writes larger items than Go does.
func TestGoReadsLargestJavaScriptItem(t *testing.T) {
	needtest.Target(t, "test-node", *jsPackage)
	const maxItem = 16_000_000 // MAX_ITEM in the JavaScript client
	items := []string{"before", strings.Repeat("x", maxItem), "after"}
	t.Setenv("EFEMA_MAX_ENTRY", "16MiB") // efema-server's default is 8 MiB

	eachRelay(t, func(t *testing.T, r relay) {
		device(jsDevice).must(t, r.options(t, "large", "passphrase"), command{push: items})

		got := device(goDevice).must(t, r.options(t, "large", "passphrase"), command{})
		wantItems(t, itemsOf(got, false), items...)
	})
}

func TestJavaScriptJoinsWithChangedPassphrase(t *testing.T) {
	needtest.Target(t, "test-node", *jsPackage)
	eachRelay(t, func(t *testing.T, r relay) {
		creator := r.options(t, "notes", "old words")
		device(goDevice).must(t, creator, command{push: []string{"note"}, group: 1})
		device(goDevice).must(t, creator, command{passphrase: "new words"})

		for _, passphrase := range []string{"new words", "old words"} {
			got := device(jsDevice).must(t, r.options(t, "notes", passphrase), command{})
			wantItems(t, itemsOf(got, false), "note")
		}
	})
}

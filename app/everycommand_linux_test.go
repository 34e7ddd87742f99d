package main

import (
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"hearth/app/internal/apptest"
)

// effect says what a command does to the data in its folder.
type effect int

const (
	reads    effect = iota // or changes only this computer's folders and phones
	changes                // fails on leftover data
	recovers               // works on leftover data, with a note
	refused                // works on no copy
)

// trial is a command line for a copy of the data folder of [newOriginals].
type trial struct {
	effect effect
	line   string
	may    string // matches the parts of the originals that the command may change
}

// The documented exceptions.
const (
	addsBackup    = `^added backups/(copy-|backup-blobs/)`
	claimsBackups = `^changed backups/hearth-(owner|backups)\.json$`
	revokesKey    = `^changed table access_key$|^added relay/backup-due$`
)

// trials runs in this order on the started copy, so a deletion follows the commands that need its object.
var trials = []trial{
	{effect: refused, line: "window"}, // the test's program has none
	{effect: recovers, line: "serve --port 0"},
	{effect: reads, line: "version"},
	{effect: reads, line: "find --timeout 100ms"},
	{effect: reads, line: "status"},
	{effect: reads, line: "status --dismiss-stopped"},
	{effect: changes, line: "status --accept-identity"},
	{effect: refused, line: "pair --json"}, // no copy is shared
	{effect: changes, line: "ca"},
	{effect: changes, line: "ca --replace --yes"},
	{effect: reads, line: "link --listen 127.0.0.1:0"},
	{effect: reads, line: "link --print-key"},
	{effect: reads, line: "keys list"},
	{effect: changes, line: "keys add tablet"},
	{effect: changes, line: "keys alert $device --off"},
	{effect: changes, line: "keys admin $device --off"},
	{effect: changes, line: "keys dismiss $device"},
	{effect: changes, line: "keys revoke phone"},

	{effect: reads, line: "streams"},
	{effect: changes, line: "append log more --epoch 9 --raise-epoch"},
	{effect: reads, line: "read log"},
	{effect: changes, line: `publish house {"type":"ring"}`},
	{effect: reads, line: "follow house --once"},
	{effect: reads, line: "types list"},
	{effect: reads, line: "types show ring"},
	{effect: changes, line: "types add knock $files/schema.json"},
	{effect: changes, line: "types delete ring"},
	{effect: recovers, line: "export log $new"},
	{effect: changes, line: "import $files/other.hearth"},
	{effect: changes, line: "erase log --yes"},
	{effect: changes, line: "erase junk --release"},
	{effect: reads, line: "mcp"},

	{effect: reads, line: "alerts list"},
	{effect: changes, line: "alerts dismiss --all"},
	{effect: reads, line: "channels list"},
	{effect: changes, line: "channels add tablet http://127.0.0.1:1/tablet"},
	{effect: refused, line: "channels test pager"}, // its server is down
	{effect: changes, line: "channels delete pager --force"},
	{effect: reads, line: "jobs list"},
	{effect: changes, line: "jobs add weekly --every 7d"},
	{effect: changes, line: "jobs edit nightly --every 2d"},
	{effect: changes, line: "jobs delete nightly"},
	{effect: reads, line: "hooks list"},
	{effect: changes, line: "hooks add gate --stream house"},
	{effect: changes, line: "hooks delete door"},
	{effect: reads, line: "runs list"},
	{effect: reads, line: "runs show $run"},
	{effect: changes, line: "runs cancel --rule work --all"},
	{effect: changes, line: "runs retry --rule work --all"},
	{effect: changes, line: "runs skip --rule work --all"},
	{effect: reads, line: "rules list"},
	{effect: reads, line: "rules show bell"},
	{effect: reads, line: "rules test $files/more.yaml"},
	{effect: reads, line: "rules explain bell 1 --stream house"},
	{effect: reads, line: "rules dead-letters"},
	{effect: changes, line: "rules acknowledge --all"},
	{effect: changes, line: "rules apply $files/more.yaml"},
	{effect: changes, line: "rules replay bell --stream house --refire"},
	{effect: changes, line: "rules disable bell"},
	{effect: changes, line: "rules enable bell"},
	{effect: changes, line: "rules archive bell"},
	{effect: reads, line: "schedules list"},
	{effect: changes, line: "schedules apply $files/more.yaml"},
	{effect: changes, line: "schedules delete yearly"},
	{effect: reads, line: "secrets list"},
	{effect: changes, line: "secrets add second"},
	{effect: changes, line: "secrets delete token"},
	{effect: reads, line: "allowlist list"},
	{effect: changes, line: "allowlist add 127.0.0.1:3"},
	{effect: changes, line: "allowlist delete 127.0.0.1:2"},

	{effect: refused, line: "sync $notes --once"},
	{effect: refused, line: "sync --all --once"},
	{effect: refused, line: "sync $notes --leave-off old --once --yes"},
	{effect: reads, line: "history $notes"},
	{effect: reads, line: "history $notes --before 2 --to $new"},
	{effect: refused, line: "history $notes/letter --restore 1"},
	{effect: refused, line: "history $notes --before 2 --yes"},
	{effect: changes, line: "cleanup $notes --purge thesis --yes"},
	{effect: reads, line: "phones list"},
	{effect: refused, line: "phones password anna"},
	{effect: reads, line: "phones add ben $notes --yes"},
	{effect: reads, line: "phones revoke anna"},

	{effect: reads, line: "refusals"},
	{effect: reads, line: "verify"},
	{effect: recovers, line: "verify --repair"},
	{effect: reads, line: "restore $backups --list"},
	{effect: reads, line: "restore $backups --dry-run"},
	{effect: recovers, line: "restore $backups --force"},
	{effect: recovers, line: "backup $empty"},
	{effect: changes, line: "backup", may: addsBackup},
	{effect: changes, line: "backup $backups", may: addsBackup},
	{effect: changes, line: "backup --every 1d --keep 1", may: addsBackup},
	{effect: changes, line: "backup $empty --every 1d"},
	{effect: changes, line: "backup --delete-others --yes"},
	{effect: reads, line: "recovery show"},
	{effect: changes, line: "recovery decline"},
	{effect: changes, line: "recovery create $new --yes"},
	{effect: reads, line: "recovery add $files/recovery.txt --yes"},
	{effect: changes, line: "recovery confirm"},
	{effect: reads, line: "sync $notes --forget --yes"},
	{effect: recovers, line: "takeover $backups", may: claimsBackups},
	{effect: reads, line: "link --disconnect", may: revokesKey},
}

func TestEveryCommandHasTrial(t *testing.T) {
	parser, err := newParser(&commandLine{}, io.Discard, io.Discard, func(int) {})
	if err != nil {
		t.Fatal(err)
	}

	for _, leaf := range parser.Model.Leaves(false) {
		var words []string
		for node := leaf; node.Type == kong.CommandNode; node = node.Parent {
			words = slices.Insert(words, 0, node.Name)
		}
		prefix := strings.Join(words, " ") + " "
		if !slices.ContainsFunc(trials, func(c trial) bool { return strings.HasPrefix(c.line+" ", prefix) }) {
			t.Errorf("add %q to the trials", prefix)
		}
	}
}

// No command on a copy of a running relay or link reads or changes the original.
func TestEveryCommandOnCopy(t *testing.T) {
	t.Parallel()
	o := newOriginals(t)
	relay := copyOf(t, o.relay)
	linked := copyOf(t, o.link)
	o.relay.Run(0, "", "append", onlyOriginal, "1")
	o.relay.Run(0, "", "append", "log", onlyOriginal)
	worked := make(map[string]bool)

	o.link.Run(0, "uses the linked relay", "keys", "add", "watch")

	// The relay saves its refusals seconds later. Wait until it has saved a last refusal, and thus those of the setup.
	o.relay.Run(0, "", "append", "last-refusal", "new", "--epoch", "1")
	o.relay.Run(1, "epoch_behind", "append", "last-refusal", "old", "--epoch", "0")
	apptest.Eventually(t, "the original has saved its refusals", func() bool {
		saved, _ := os.ReadFile(filepath.Join(o.relay.Folder, "refusals.json")) // it may not exist yet
		return strings.Contains(string(saved), "last-refusal")
	})

	t.Log("on a stopped copy of the relay")
	for _, c := range trials {
		_, ok := o.try(c, copyOf(t, relay), o.relayNotes)
		worked[c.line] = ok
	}

	t.Log("on a started copy of the relay")
	started := copyOf(t, relay)
	process, prints := started.Start("serve", "--port", "0")
	prints("listening on")
	prints(`msg="this data folder is a copy" original=` + o.relay.Folder)
	started.Run(0, "This data folder is a copy of "+o.relay.Folder, "status")
	for _, c := range trials {
		if c.effect == recovers && c.may == "" { // most need a stopped relay, and wait for its lock
			continue
		}
		_, ok := o.try(c, started, o.relayNotes)
		worked[c.line] = worked[c.line] || ok
	}
	stopGracefully(t, process)

	t.Log("on a copy of the link, which is a linked computer with leftover data")
	for _, c := range trials {
		ok := o.tryOnLeftover(c, copyOf(t, linked))
		worked[c.line] = worked[c.line] || ok
	}

	for _, c := range trials { // a mistyped trial would prove nothing
		if worked[c.line] == (c.effect == refused) {
			t.Errorf("%s: has worked on a copy: %v", c.line, worked[c.line])
		}
	}
}

// onlyOriginal is a stream and an entry that the original gets after it was copied.
const onlyOriginal = "only-original"

package mishaptest

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path"
	"strings"
	"syscall"
	"testing"
	"testing/fstest"
)

// folderID is the file by whose inode Hearth tells its data folder from a copy.
const folderID = relayData + "/folder-id"

// specimen is a small, stopped household that is built once, and put back before each trial.
type specimen struct {
	*household
	address string       // of the relay
	files   fstest.MapFS // everything below the root

	photos     map[string]content // on both computers
	notes      string             // the output of "hearth read"
	listings   map[string]string  // the output of listCommands
	folderLink string             // of an entry of the folder that all backups have

	older, newest  string // the backups
	backedUp       heads  // in the newest backup
	backedUpPhotos map[string]content
	pack           pack // of the diary, if the backups are incremental
}

// listCommands print the files that syncs and backups do not use.
var listCommands = map[string][]string{
	"relay/alerts.json": {"alerts", "list", "--json", "--data", relayData},
	"relay/ca-key.pem":  {"ca", "--data", relayData},
	"relay/phones.json": {"phones", "list", "--data", relayData},
}

const alertRule = `name: ring
streams: [porch]
when: {filter: {kind: on, types: [bell.rang]}}
then: {action: notify, params: {title: Doorbell, text: Someone is at the door.}}
`

// newSpecimen builds a household with a linked laptop, two backups and newer data. Its backups
// are either incremental and encrypted, or full and unencrypted. The older incremental backup holds
// all entries itself, and the newest depends on a pack.
func newSpecimen(t *testing.T, address string, incremental bool) *specimen {
	disk := t.TempDir()
	h := &household{
		t: t, root: path.Join(disk, "home"), rand: rand.New(rand.NewPCG(1, 0)), incremental: incremental,
		desktop: &computer{dir: "desktop", data: relayData},
		laptop:  &computer{dir: "laptop", data: "laptop-data"},
		diary:   newDiary(),
		oracle:  newOracle(),
	}
	h.check(syscall.Mount("disk", disk, "tmpfs", 0, ""))
	t.Cleanup(func() { syscall.Unmount(disk, syscall.MNT_DETACH) })

	s := &specimen{household: h, address: address, listings: make(map[string]string)}
	link := s.install()

	s.addData()
	s.folderLink = s.member("link", "streams", s.stream)
	s.older = s.addBackupFile()

	s.addData()
	s.newest = s.addBackupFile()
	s.backedUp = s.headsOf(relayData)
	s.backedUpPhotos = s.photos
	if incremental {
		s.findPack()
	}

	s.addData()
	for name, args := range listCommands {
		s.listings[name] = s.run(args...).stdout
	}
	link.stop()
	s.relay.stop()
	s.check(os.Link(s.path(folderID), s.path("../inode")))
	s.save()
	return s
}

// install starts the relay and the laptop's link, and sets up everything that has a file.
func (s *specimen) install() (link *relay) {
	// Without require_keys, the relay warns of a link that comes from its own computer.
	s.writeFile(relayData+"/settings.json", []byte(`{"require_keys": true, "phone_listen": "127.0.0.1:0"}`))
	s.check(os.Mkdir(s.path(backupDisk), 0o700))
	s.relay = s.startRelay()
	link = s.startLink(s.member("code", "pair"), "--relay", s.address)

	s.stream = s.newStream()
	for _, c := range s.computers() {
		s.check(os.Mkdir(s.path(c.dir), 0o700))
		s.write(c, "photo of the "+c.dir)
		s.run("sync", c.dir, "--once", "--data", c.data, "--stream", s.stream, "--passphrase-file", s.stream)
	}
	s.writeFile(s.laptop.data+"/folders.json", fmt.Appendf(nil, `[{"dir": %q, "stream": %q}]`, s.path(s.laptop.dir), s.stream))

	s.run("phones", "add", "phone", s.desktop.dir, "--http", "--data", relayData)
	s.writeFile("rule.yaml", []byte(alertRule))
	s.run("rules", "apply", "rule.yaml", "--data", relayData)
	s.run("publish", "porch", `{"type": "bell.rang"}`, "--data", relayData)

	if s.incremental {
		s.createRecoveryFile()
		s.run("recovery", "confirm", "--data", relayData)
		s.writeDiary(packEntries)
	}
	return link
}

func (s *specimen) startRelay() *relay {
	return s.listen(relayData, "serve", "--share", "--listen", s.address, "--log-level", "warn")
}

func (s *specimen) startLink(args ...string) *relay {
	return s.listen(s.laptop.data, append([]string{"link", "--listen", "127.0.0.1:0"}, args...)...)
}

// addData adds a note, and a photo on both computers.
func (s *specimen) addData() {
	s.addNote()
	s.write(s.desktop, s.newName("photo"))
	for _, c := range s.computers() {
		s.run("sync", c.dir, "--once", "--data", c.data)
	}
	s.photos = s.read(s.laptop.dir)
}

func (s *specimen) addNote() {
	note := fmt.Sprintf("pay %d00 euro", 1+strings.Count(s.notes, "\n"))
	s.run("append", "notes", note, "--data", relayData)
	s.notes += note + "\n"
}

// crash leaves some acknowledged notes in the WAL.
func (s *specimen) crash() {
	s.relay = s.startRelay()
	for range 3 {
		s.addNote()
	}

	s.check(s.relay.cmd.Process.Kill())
	s.relay.stop()
	s.save()
}

func (s *specimen) backupArgs(flags ...string) []string {
	args := []string{"backup", s.path(backupDisk), "--keep", fmt.Sprint(keep), fmt.Sprint("--incremental=", s.incremental)}
	return append(args, flags...)
}

// addBackupFile makes a backup, and returns its name.
func (s *specimen) addBackupFile() string {
	output := s.run(s.backupArgs("--data", relayData)...).stdout
	name := backupName.FindString(output)
	s.addSavedDiary(name, output)
	return name
}

// findPack notes the pack of the newest backup, and checks that the trials will meet it.
func (s *specimen) findPack() {
	const month = len("hearth-200601")
	newest := s.diary.backups[s.newest]
	if !newest.packed && s.newest[:month] == s.older[:month] {
		s.t.Fatal("the newest backup depends on no pack, so the trials would prove nothing")
	}

	_, err := os.Stat(s.path(packCache))
	s.check(err)
	s.pack = newest.packs[0]
}

// member returns a member of the JSON output of a command on the relay.
func (s *specimen) member(name string, args ...string) string {
	var object map[string]any
	output := s.run(append(args, "--json", "--data", relayData)...).stdout
	s.check(json.Unmarshal([]byte(output), &object))
	return object[name].(string)
}

// heads holds the head of each of the household's own streams, by identity.
type heads map[string]int

func (s *specimen) headsOf(data string) heads {
	var streams []struct {
		Name, Identity string
		Head           int
	}
	output := s.quietly("streams", "--json", "--data", data).stdout
	s.check(json.Unmarshal([]byte(output), &streams))

	all := make(heads)
	for _, stream := range streams {
		if stream.Name != "_relay" {
			all[stream.Identity] = stream.Head
		}
	}
	return all
}

func (h heads) covers(other heads) bool {
	for identity, head := range other {
		if h[identity] < head {
			return false
		}
	}
	return true
}

// save reads all files into memory.
func (s *specimen) save() {
	s.files = make(fstest.MapFS)
	s.check(fs.WalkDir(os.DirFS(s.root), ".", func(name string, d fs.DirEntry, err error) error {
		s.check(err)
		info, err := d.Info()
		s.check(err)

		s.files[name] = &fstest.MapFile{Mode: info.Mode(), ModTime: info.ModTime()}
		if !d.IsDir() {
			s.files[name].Data, err = os.ReadFile(s.path(name))
		}
		return err
	}))
}

// putBack returns all files to their saved state.
func (s *specimen) putBack() {
	s.check(os.RemoveAll(s.root))
	s.check(os.MkdirAll(s.path(relayData), 0o700))
	s.check(os.Link(s.path("../inode"), s.path(folderID)))

	for name, f := range s.files {
		if f.Mode.IsDir() {
			s.check(os.MkdirAll(s.path(name), 0o700))
			continue
		}
		s.writeFile(name, f.Data)
		s.check(os.Chtimes(s.path(name), f.ModTime, f.ModTime))
	}
}

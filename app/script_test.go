package main

import (
	"bufio"
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"filippo.io/age"
	"github.com/fxamacker/cbor/v2"
	"github.com/rogpeppe/go-internal/testscript"

	"hearth/app/internal/config"
	"hearth/internal/bucket/buckettest"
	"hearth/internal/data/seal"
	"hearth/internal/testutil/mounttest"
	"hearth/internal/testutil/needtest"
	"hearth/internal/testutil/rottest"
	"hearth/relay/protocol"
)

// TestScripts runs the scripts in testdata/script against the built binary. $EXAMPLES is
// docs/examples, and $NOON_ZONE is a time zone in which it is about noon. These commands extend testscript:
//
//	need PROGRAM...          skip the script without these programs, as needtest does
//	disk NAME                make NAME a link to a new folder on another disk
//	serve NAME ARG...        start "hearth serve"; set $NAME to its URL and $NAME_port
//	mute FOLDER              create a data folder without system events, so that
//	                         _relay is not counted as a stream
//	shutdown NAME            stop a relay gracefully; write NAME.out and NAME.err
//	forcestop NAME           send SIGTERM repeatedly; expect death by that signal
//	crash NAME               kill a relay
//	write URL STREAM TEXT... append a batch
//	blob URL STREAM TEXT     append an entry and store a blob
//	keyentry FILE PASSPHRASE write the result of keyEntry to a file
//	stall URL STREAM         start a write and never send its body
//	poke FILE OFFSET HEX     overwrite bytes
//	replace FILE OLD NEW     replace every OLD with NEW, which has the same length
//	rot DB STREAM POSITION   flip a bit in an entry's segment
//	rot DB NAME              zero the root page of a table or an index
//	findblob STORE TEXT NAME set $NAME to the path of a blob
//	findcopy BACKUP N NAME   set $NAME to the path in line N of the blob list
//	fill URL STREAM          append enough for another pack
//	newest FOLDER NAME       set $NAME to the newest backup in a folder
//	pushserver NAME          serve as ntfy and Gotify; set $NAME and $NAME_port; write NAME.log
//	bucket NAME ARG...       serve or change a bucket; see bucketCommand
//	occupy NAME              listen on a free port and set $NAME_port
//	start NAME ARG...        start hearth as a job that writes NAME.out and NAME.err
//	send NAME TEXT           write a line to a job's standard input
//	lines FILE COUNT         wait until a file has COUNT lines
//	await REGEXP ARG...      repeat a hearth command until its output matches
//	capture NAME FILE REGEXP set $NAME to the first group of a match in a file or stdout
//	shape NAME               compare the keys and types of the JSON in stdout with the newest release's
//	eof NAME                 close a job's standard input; expect success, or 1 after !
//	interrupt NAME           interrupt a job; expect success, or with ! death by the signal
func TestScripts(t *testing.T) {
	t.Parallel()
	dir := filepath.Dir(headlessBinary(t))
	scripts, err := filepath.Glob(filepath.Join("testdata", "script", "*.txtar"))
	if err != nil {
		t.Fatal(err)
	}
	if needtest.Short(t) { // the full set starts several hundred processes
		smoke := []string{"jsonempty.txtar", "jsonfilled.txtar", "reconnect.txtar", "serve.txtar"}
		scripts = slices.DeleteFunc(scripts, func(path string) bool { return !slices.Contains(smoke, filepath.Base(path)) })
	}
	testscript.Run(t, testscript.Params{
		Files: scripts,
		Setup: func(env *testscript.Env) error {
			env.Setenv("PATH", dir+string(filepath.ListSeparator)+env.Getenv("PATH"))
			env.Setenv("XDG_DATA_HOME", filepath.Join(env.WorkDir, "share"))
			env.Setenv("NO_PROXY", "*")
			env.Setenv("HEARTH_KEYRING", "off")
			env.Setenv("GOGC", "800") // most commands then end before their first collection
			examples, err := filepath.Abs(filepath.Join("..", "docs", "examples"))
			if err != nil {
				return err
			}
			env.Setenv("EXAMPLES", examples)
			env.Setenv("NOON_ZONE", fmt.Sprintf("Etc/GMT%+d", time.Now().UTC().Hour()-12))
			env.Values[testKey{}] = env.T()
			env.Values[relaysKey{}] = make(map[string]*process)
			env.Values[jobsKey{}] = make(map[string]*job)
			env.Values[bucketsKey{}] = make(map[string]*buckettest.Server)
			return backupKeys(env)
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"need": cmdNeed, "serve": cmdServe, "shutdown": cmdShutdown, "forcestop": cmdForceStop, "crash": cmdCrash,
			"mute": cmdMute, "write": cmdWrite, "blob": cmdBlob, "stall": cmdStall, "poke": cmdPoke, "replace": cmdReplace, "occupy": cmdOccupy,
			"findblob": cmdFindBlob, "newest": cmdNewest, "await": cmdAwait, "pushserver": cmdPushServer, "bucket": bucketCommand(t),
			"start": cmdStart, "send": cmdSend, "lines": cmdLines, "eof": cmdEOF, "interrupt": cmdInterrupt, "rot": cmdRot,
			"capture": cmdCapture, "shape": cmdShape, "keyentry": cmdKeyEntry, "disk": cmdDisk, "fill": cmdFill, "findcopy": cmdFindCopy,
		},
	})
}

// testKey is the key of a script's subtest.
type testKey struct{}

func cmdNeed(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) == 0 {
		ts.Fatalf("usage: need PROGRAM...")
	}
	for _, name := range args {
		needtest.Program(ts.Value(testKey{}).(testing.TB), name)
	}
}

func cmdDisk(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: disk NAME")
	}
	ts.Check(os.Symlink(mounttest.OtherDisk(ts.Value(testKey{}).(testing.TB)), ts.MkAbs(args[0])))
}

func cmdWrite(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 3 {
		ts.Fatalf("usage: write URL STREAM TEXT...")
	}
	appendEntries(ts, args)
}

func cmdBlob(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 3 {
		ts.Fatalf("usage: blob URL STREAM TEXT")
	}
	url := fmt.Sprintf("%s/blobs/v1/streams/%s/%s/%x", args[0], args[1], appendEntries(ts, args).Stream, sha256.Sum256([]byte(args[2])))
	request, err := http.NewRequest(http.MethodPut, url, strings.NewReader(args[2]))
	ts.Check(err)
	request.Close = true
	request.Header.Set("Content-Type", "application/octet-stream")
	response, err := http.DefaultClient.Do(request)
	ts.Check(err)
	ts.Check(response.Body.Close())
	if response.StatusCode != http.StatusOK {
		ts.Fatalf("status %s, want 200", response.Status)
	}
}

func cmdKeyEntry(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: keyentry FILE PASSPHRASE")
	}
	ts.Check(os.WriteFile(ts.MkAbs(args[0]), keyEntry(args[1]), 0o600))
}

// keyEntry returns the entry of a new key. A stream with only this entry is an empty folder of format 1.
func keyEntry(passphrase string) []byte {
	entry := seal.NewKeyEntry(seal.GenerateKey(), passphrase, seal.KDF{MemoryKiB: 19 << 10, Passes: 2, Lanes: 1}, 0)
	return entry[:]
}

func appendEntries(ts *testscript.TestScript, args []string) (written protocol.Written) {
	entries := make([][]byte, 0, len(args)-2)
	for _, text := range args[2:] {
		entries = append(entries, []byte(text))
	}
	body, err := cbor.Marshal(map[int]any{0: 7, 1: entries})
	ts.Check(err)
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	response, err := client.Post(args[0]+"/v1/streams/"+args[1]+"/entries", "application/cbor", bytes.NewReader(body))
	ts.Check(err)
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		ts.Fatalf("status %s, want 200", response.Status)
	}
	ts.Check(cbor.NewDecoder(response.Body).Decode(&written))
	return written
}

func cmdStall(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: stall URL STREAM")
	}
	address := strings.TrimPrefix(args[0], "http://")
	conn, err := net.Dial("tcp", address)
	ts.Check(err)
	ts.Defer(func() { _ = conn.Close() })
	_, err = fmt.Fprintf(conn, "POST /v1/streams/%s/entries HTTP/1.1\r\nHost: %s\r\nContent-Type: application/cbor\r\n"+
		"Content-Length: 100\r\nExpect: 100-continue\r\n\r\n", args[1], address)
	ts.Check(err)
	// "100 Continue" means that the relay is reading the body.
	line, err := bufio.NewReader(conn).ReadString('\n')
	ts.Check(err)
	if !strings.Contains(line, "100") {
		ts.Fatalf("got %q, want 100 Continue", line)
	}
}

func cmdPoke(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 3 {
		ts.Fatalf("usage: poke FILE OFFSET HEX")
	}
	offset, err := strconv.ParseInt(args[1], 10, 64)
	ts.Check(err)
	data, err := hex.DecodeString(args[2])
	ts.Check(err)
	f, err := os.OpenFile(ts.MkAbs(args[0]), os.O_WRONLY, 0)
	ts.Check(err)
	_, err = f.WriteAt(data, offset)
	ts.Check(err)
	ts.Check(f.Close())
}

func cmdReplace(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 3 || len(args[1]) != len(args[2]) {
		ts.Fatalf("usage: replace FILE OLD NEW, of the same length")
	}
	path := ts.MkAbs(args[0])
	data, err := os.ReadFile(path)
	ts.Check(err)
	if !bytes.Contains(data, []byte(args[1])) {
		ts.Fatalf("%s does not contain %q", args[0], args[1])
	}
	ts.Check(os.WriteFile(path, bytes.ReplaceAll(data, []byte(args[1]), []byte(args[2])), 0o600))
}

func cmdRot(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: rot DB NAME [POSITION]")
	}
	if len(args) == 2 {
		ts.Check(rottest.ZeroRoot(ts.MkAbs(args[0]), args[1]))
		return
	}

	position, err := strconv.Atoi(args[2])
	ts.Check(err)
	ts.Check(rottest.FlipSegment(ts.MkAbs(args[0]), args[1], position))
}

// cmdFindBlob sets a variable to the path of a blob in a store.
func cmdFindBlob(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 3 {
		ts.Fatalf("usage: findblob STORE TEXT NAME")
	}
	list, err := filepath.Glob(filepath.Join(ts.MkAbs(args[0]), "*", "*", fmt.Sprintf("%x", sha256.Sum256([]byte(args[1])))))
	ts.Check(err)
	if len(list) != 1 {
		ts.Fatalf("%s has %d such blobs", args[0], len(list))
	}
	ts.Setenv(args[2], list[0])
}

// cmdFill appends three entries of 1.5 MB, so that a stream fills another pack.
func cmdFill(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: fill URL STREAM")
	}
	for range 3 {
		appendEntries(ts, append(args, strings.Repeat("older entries, ", 100_000)))
	}
}

// cmdFindCopy sets a variable to the path in a line of a backup's blob list. The list starts with the copies of the packs.
func cmdFindCopy(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 3 {
		ts.Fatalf("usage: findcopy BACKUP N NAME")
	}
	line, err := strconv.Atoi(args[1])
	ts.Check(err)
	path := strings.Fields(ts.ReadFile(args[0] + ".blobs"))[line-1]
	ts.Setenv(args[2], filepath.Join(filepath.Dir(args[0]), "backup-blobs", filepath.FromSlash(path)))
}

func cmdOccupy(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: occupy NAME")
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	ts.Check(err)
	ts.Defer(func() { _ = l.Close() })
	ts.Setenv(args[0]+"_port", strconv.Itoa(int(config.ListenerAddr(l).Port)))
}

// backupKeys writes two secret keys to key.txt and other.txt and sets $RECIPIENT to the
// public key of the first.
func backupKeys(env *testscript.Env) error {
	for _, name := range []string{"other.txt", "key.txt"} {
		key, err := age.GenerateX25519Identity()
		if err != nil {
			return err
		}
		env.Setenv("RECIPIENT", key.Recipient().String())
		if err := os.WriteFile(filepath.Join(env.WorkDir, name), []byte(key.String()+"\n"), 0o600); err != nil {
			return err
		}
	}
	return nil
}

// cmdNewest sets a variable to the path of the newest backup in a folder.
func cmdNewest(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: newest FOLDER NAME")
	}
	list, err := filepath.Glob(filepath.Join(ts.MkAbs(args[0]), "hearth-*.backup*"))
	ts.Check(err)
	list = slices.DeleteFunc(list, func(name string) bool { return filepath.Ext(name) == ".blobs" })
	if len(list) == 0 {
		ts.Fatalf("no backup in %s", args[0])
	}
	stamp := func(path string) string { return filepath.Base(path)[:len("hearth-20060102T150405Z")] }
	slices.SortFunc(list, func(a, b string) int {
		return cmp.Or(strings.Compare(stamp(a), stamp(b)), cmp.Compare(len(a), len(b)), strings.Compare(a, b))
	})
	ts.Setenv(args[1], list[len(list)-1])
}

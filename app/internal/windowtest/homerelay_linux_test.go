package windowtest

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/fxamacker/cbor/v2"

	"hearth/app/internal/apptest"
	"hearth/internal/testutil/needtest"
)

// From two first starts, one click announces the relay, and five clicks and eight digits link the
// second computer. Overview then shows an app's head and its refusal without a click.
func TestHomeRelay(t *testing.T) {
	t.Parallel()
	needTools(t, "curl")
	homeNet, guestNet := apptest.NewNamespaces(t)
	home, guest := newDesktop(t, homeNet), newDesktop(t, guestNet)
	home.open("--name", "Shelf")
	guest.open()
	home.waitForText("visible on every network")
	guest.waitForText("Welcome to Hearth")
	home.screen.run(t, "wmctrl", "-r", "Hearth", "-e", "0,0,0,1180,680") // what a screen of 1366×768 leaves

	if found := guest.Run(0, "", "find", "--json"); bytes.Contains(found, []byte("Shelf")) {
		t.Errorf("the relay is announced before the first choice: %s", found)
	}
	home.runRelay()
	waitForAvahi(t, guestNet, "Shelf")

	home.click("Add device")
	home.waitForText(apptest.HomeAddr + ":2451")
	code := home.readCode()
	if !regexp.MustCompile(`^\d{4}-\d{4}$`).MatchString(code) {
		t.Fatalf("the dialog shows %q, want eight digits", code)
	}
	guest.connect("Shelf", strings.ReplaceAll(code, "-", ""))
	guest.waitForText("Connected to Shelf")
	home.waitForText("is connected")
	home.clickLast("Close")
	for _, dir := range []string{home.home, guest.home} {
		if _, err := os.Stat(filepath.Join(dir, "autostart", "hearth.desktop")); err != nil {
			t.Errorf("Hearth does not start at login: %v", err)
		}
	}

	guest.appendBatch("groceries", 2, 137, "200")
	guest.appendBatch("groceries", 1, 1, "409")
	home.waitForText("groceries")
	home.waitForText("137")
	home.waitForText("epoch_behind")
	if clicks := home.clicks + guest.clicks; clicks != 5 {
		t.Errorf("%d clicks, want 5", clicks)
	}
}

// appendBatch appends n entries with curl, as an app on this computer, and checks the HTTP status.
func (d *desktop) appendBatch(stream string, epoch, n int, status string) {
	d.t.Helper()
	entries := make([][]byte, n)
	for i := range entries {
		entries[i] = []byte("milk")
	}
	batch, err := cbor.Marshal(struct {
		Epoch   int      `cbor:"0,keyasint"`
		Entries [][]byte `cbor:"1,keyasint"`
	}{epoch, entries})
	if err != nil {
		d.t.Fatal(err)
	}

	curl := apptest.CommandIn(d.Namespace, "curl", "-sS", "--noproxy", "*", "-o", os.DevNull, "-w", "%{http_code}", "--data-binary", "@-",
		"-H", "Content-Type: application/cbor", "http://127.0.0.1:2451/v1/streams/"+stream+"/entries")
	curl.Stdin = bytes.NewReader(batch)
	if out, err := curl.CombinedOutput(); err != nil || string(out) != status {
		d.t.Fatalf("append in epoch %d: %v: %s; want %s", epoch, err, out, status)
	}
}

// waitForAvahi waits until avahi-browse in a namespace resolves a relay that requires keys.
func waitForAvahi(t *testing.T, namespace, name string) {
	t.Helper()
	for _, program := range []string{"avahi-daemon", "avahi-browse", "python3"} {
		needtest.Program(t, program)
	}
	output, err := os.Create(filepath.Join(t.TempDir(), "services"))
	if err != nil {
		t.Fatal(err)
	}
	defer output.Close()

	browser := apptest.CommandIn(namespace, "python3", "../../../discovery/testdata/avahi.py", apptest.LANInterface, "_efema._tcp")
	browser.Stdout = output
	stdin, err := browser.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := browser.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() {
		_ = stdin.Close() // ends it
		if err := browser.Wait(); err != nil {
			t.Error(err)
		}
	}()

	apptest.Eventually(t, "avahi-browse shows "+name, func() bool {
		text, _ := os.ReadFile(output.Name()) // an error fails the wait
		return bytes.Contains(text, []byte(`"instance": "`+name+`"`)) && bytes.Contains(text, []byte(`"key": "1"`))
	})
}

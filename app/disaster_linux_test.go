package main

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/internal/bucket/buckettest"
	"hearth/relay/admin/problem"
)

func TestDisasterRecovery(t *testing.T) {
	t.Parallel()
	forEachStore(t, func(t *testing.T, blobStore string) {
		lan := apptest.NewSwitch(t)
		server := &uplink{t: t, addr: strings.TrimPrefix(buckettest.Start(t).URL, "http://")}
		testDisasterRecovery(t, newSite(t, lan, server), blobStore)
	})
}

func TestSeaweedFSDisasterRecovery(t *testing.T) {
	t.Parallel()
	forEachStore(t, func(t *testing.T, blobStore string) { testDisasterRecovery(t, startSeaweedFS(t).site, blobStore) })
}

// forEachStore runs a test with each value of the setting blob_store.
func forEachStore(t *testing.T, test func(t *testing.T, blobStore string)) {
	for name, blobStore := range map[string]string{"folder": "", "bucket": contentURL} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, blobStore)
		})
	}
}

// A relay is lost with its computer. One that is restored from the bucket on another computer
// serves the same device, with every file and its history, and runs the rules.
func testDisasterRecovery(t *testing.T, s site, blobStore string) {
	const token = "the rule's secret"
	var calls atomic.Int64
	receiver := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.Header.Get("X-Token") == token {
			calls.Add(1)
		}
	}))
	t.Cleanup(receiver.Close)
	webhook := &uplink{t: t, addr: receiver.Listener.Addr().String()}

	home := s.newComputer(apptest.HomeAddr)
	webhook.connect(home.Namespace)
	if blobStore != "" {
		s.setBlobStore(home, blobStore)
	}
	relay, _ := startShared(home)
	s.addSecret(home, "token", token)
	home.Run(0, "", "allowlist", "add", webhook.addr)
	rule := `{name: ring, when: {filter: {kind: on, types: [bell]}},
		then: {action: webhook, params: {url: "` + receiver.URL + `", headers: {X-Token: "{{secret.token}}"}}}}`
	home.Run(0, "", "rules", "apply", putFile(t, t.TempDir(), "rule.yaml", []byte(rule)), "--stream", "door")

	laptop := s.newComputer("10.78.0.2")
	_, linkPrints := laptop.Start("link", pairingCode(t, home))
	linkPrints("msg=connected")
	ring := func(want int64) {
		t.Helper()
		laptop.Run(0, "", "publish", "door", `{"type":"bell"}`)
		apptest.Eventually(t, "the rule's run succeeds", func() bool {
			return int64(strings.Count(string(laptop.Run(0, "", "follow", "door", "--once")), "run_succeeded")) == want
		})
		if got := calls.Load(); got != want {
			t.Fatalf("the webhook has had %d calls with the secret, want %d", got, want)
		}
	}
	ring(1)

	photos := t.TempDir()
	putFile(t, photos, "beach.jpg", noise(3e6))
	home.Run(0, "", s.sync(photos, "photos")...)

	// The second backup adds the last version and the deletion.
	notes := t.TempDir()
	putFile(t, notes, "deleted.pdf", noise(1e6))
	var versions []map[string]string
	for range 3 {
		if len(versions) == 2 {
			withKey(home).Run(0, "backed up", s.backup("--every", "24h")...)
		}
		putFile(t, notes, "draft.odt", noise(500e3))
		laptop.Run(0, "", s.sync(notes, "notes")...)
		versions = append(versions, treeSums(t, notes))
	}
	if err := os.Remove(filepath.Join(notes, "deleted.pdf")); err != nil {
		t.Fatal(err)
	}
	laptop.Run(0, "", s.sync(notes, "notes")...)
	home.Run(0, "backed up", "backup", backupsURL)

	killProcess(relay)
	if err := os.RemoveAll(home.Folder); err != nil {
		t.Fatal(err)
	}

	restored := s.newComputer("10.78.0.3")
	webhook.connect(restored.Namespace)
	withKey(restored).Run(0, "restored", s.restore()...)
	startShared(restored)
	linkPrints("10.78.0.3:2451")
	ring(2)

	restored.Run(1, "hearth takeover", "backup", backupsURL)
	if blobStore != "" {
		awaitStatus(t, restored, `"`+string(problem.Takeover)+`"`, true)
	}
	restored.Run(0, backupsURL+" now belongs", "takeover")
	awaitStatus(t, restored, `"`+string(problem.Takeover)+`"`, false)

	// The laptop continues where it was. New directories get everything from the relay.
	putFile(t, notes, "new.txt", []byte("after the restore"))
	laptop.Run(0, "", s.sync(notes, "notes")...)
	s.wantJoin(laptop, "photos", treeSums(t, photos))
	joined := s.wantJoin(restored, "notes", treeSums(t, notes))
	for i, want := range versions {
		earlier := t.TempDir()
		restored.Run(0, "", "history", filepath.Join(joined, "draft.odt"), "--restore", strconv.Itoa(i+1), "--to", earlier)
		restored.Run(0, "", "history", filepath.Join(joined, "deleted.pdf"), "--restore", "1", "--to", earlier)
		wantTree(t, earlier, want)
	}

	restored.Run(0, "", "verify")
	restored.Run(0, "backed up", "backup", backupsURL)
}

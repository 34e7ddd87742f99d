package faulttest_test

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"hearth/internal/base/cause"
	"hearth/internal/base/testhook"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/automation"
	"hearth/relay/automation/actions"
	"hearth/relay/backup"
	"hearth/relay/protocol"
	"hearth/relay/relaytest"
)

const (
	hangTimeout = 1500 * time.Millisecond

	// probeFile is the file with which a backup checks a silent folder.
	probeFile = ".hearth-probe.part"
)

// sharedRelay has a blob, and one backup on a share that keeps no more.
type sharedRelay struct {
	*relaytest.Server
	owner admin.Service
	share *faultDisk
	plan  backup.Plan
	first admin.Backup
	blob  protocol.BlobID
}

func startSharedRelay(t *testing.T, o relay.Options) sharedRelay {
	t.Helper()
	r := sharedRelay{
		share: mountFaultDisk(t), blob: sha256.Sum256([]byte("photo")),
		Server: relaytest.StartWith(t, t.TempDir(), o),
	}
	r.owner = r.Owner()
	t.Cleanup(func() {
		r.share.fail()
		testhook.HangTimeout.Store(0)
	})

	r.Append(t, "photos", 0, []byte("x"))
	url := fmt.Sprintf("%s/blobs/v1/streams/photos/%s/%s", r.URL, r.Stream(t, "photos").Identity, r.blob)
	request, err := http.NewRequestWithContext(t.Context(), http.MethodPut, url, strings.NewReader("photo"))
	if err != nil {
		t.Fatal(err)
	}
	response, err := r.Client.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	response.Body.Close()

	r.plan = backup.Plan{Folder: r.share.dir, Every: 24 * time.Hour, Keep: 1, Incremental: true}
	if err := r.PlanBackups(r.plan, true); err != nil {
		t.Fatal(err)
	}
	if r.first, err = r.owner.BackUp(t.Context(), "", nil); err != nil || r.first.BlobBytes == 0 {
		t.Fatalf("got %+v, %v; want a backup with a blob", r.first, err)
	}

	testhook.HangTimeout.Store(int64(hangTimeout))
	return r
}

func (r sharedRelay) protection(t *testing.T) admin.Protection {
	t.Helper()
	p, err := r.owner.Protection(t.Context(), admin.ProtectionQuery{Recheck: true})
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// A share that stops answering fails the backup and blocks nothing else. When it wakes, the
// abandoned backup deletes nothing.
func TestShareThatHangs(t *testing.T) {
	for name, faults := range map[string][]fault{
		"at the start":   {{op: opHangLookup, errno: syscall.EIO}},
		"while writing":  {{op: opHang, errno: syscall.EIO}},
		"before pruning": {{op: opHangRename, suffix: ".backup", errno: syscall.EIO}, {op: opHang, suffix: probeFile, errno: syscall.EIO}},
	} {
		t.Run(name, func(t *testing.T) {
			channel, reported := startChannel(t, "backup failed")
			o := relay.Options{SystemEvents: []automation.SystemEventKind{automation.Backups}}
			o.Automations.Actions.Channels = map[string]actions.Channel{"phone": {Type: admin.ChannelNtfy, URL: channel.URL, Topic: "house", Problems: true}}
			r := startSharedRelay(t, o)
			ctx := t.Context()

			r.share.fail(faults...)
			for range 3 {
				if _, err := r.owner.BackUp(ctx, "", nil); !cause.Has[*backup.HangError](err) {
					t.Fatalf("got %v, want a HangError", err)
				}
			}
			if n := r.share.hanging.Load(); n > 2 {
				t.Errorf("%d requests hang, want at most one backup and its probe", n)
			}
			testhook.HangTimeout.Store(0) // the work below must succeed on a slow disk too

			relaytest.Eventually(t, "an alert", reported)
			relaytest.Eventually(t, "an event", func() bool {
				events := r.Automation(t, http.MethodGet, "streams/_relay/events", "")
				return strings.Contains(events, `"backup_failed"`) && strings.Contains(events, `"folder_missing"`)
			})
			if o, err := r.owner.Overview(ctx); err != nil || !strings.Contains(o.BackupFailed, "is not responding") {
				t.Errorf("Overview = %+v, %v; want the failure", o, err)
			}
			if p := r.protection(t); p.State != admin.ProtectionUnavailable {
				t.Errorf("Protection = %+v, want unavailable backups", p)
			}

			r.BackUp(t) // to another folder
			deletion := admin.BlobDeletion{Space: "default", Stream: "photos", Retirement: r.Cursor(t, "photos"), IDs: []protocol.BlobID{r.blob}}
			if freed, err := r.owner.DeleteBlobs(ctx, deletion); freed == 0 || err != nil {
				t.Errorf("a clean-up freed %d bytes, %v", freed, err)
			}
			if err := r.PlanBackups(r.plan, false); err != nil {
				t.Errorf("cannot change the settings: %v", err)
			}
			if _, err := r.owner.TakeOver(ctx, admin.Takeover{}); !cause.Has[*backup.HangError](err) {
				t.Errorf("a takeover got %v, want a HangError", err)
			}

			if _, err := r.owner.RepairBlobs(ctx, admin.RepairRequest{}); err != nil {
				t.Errorf("cannot repair: %v", err)
			}

			r.share.fail()
			relaytest.Eventually(t, "the abandoned backup to end", func() bool { return r.protection(t).Protected })
			if _, err := os.Stat(filepath.Join(r.share.dir, r.first.Name)); err != nil {
				t.Errorf("the abandoned backup has pruned: %v", err)
			}
			if _, err := r.owner.BackUp(ctx, "", nil); err != nil {
				t.Errorf("after the share woke: %v", err)
			}
		})
	}
}

// One request may take any time while the share answers others.
func TestSlowShare(t *testing.T) {
	r := startSharedRelay(t, relay.Options{})
	var faults []fault
	for digit := range 10 { // the backup's file, but not the probe
		faults = append(faults, fault{op: opHang, suffix: fmt.Sprint(digit, ".part"), errno: syscall.EIO})
	}
	r.share.fail(faults...)
	wake := time.AfterFunc(2*hangTimeout, func() { r.share.fail() })
	defer wake.Stop()

	if _, err := r.owner.BackUp(t.Context(), "", nil); err != nil || wake.Stop() {
		t.Errorf("got %v, want a backup that has waited for its write", err)
	}
	relaytest.Eventually(t, "the probe to be removed", func() bool {
		_, err := os.Stat(filepath.Join(r.share.dir, probeFile))
		return os.IsNotExist(err)
	})
}

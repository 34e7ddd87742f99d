package adminservice

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"hearth/internal/base/clock"
	"hearth/internal/base/wake"
	"hearth/relay/access"
	"hearth/relay/access/keyring"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/relay/store"
	"hearth/relay/store/blobstore"
	"hearth/relay/systemevents"
)

// syncPause is the shortest time between two checks, so that they do not follow the request rate.
const syncPause = time.Second

// SyncMonitor notices the devices that have stopped syncing folders. A link's probes show only
// that it is connected.
type SyncMonitor struct {
	keys   *keyring.Keyring
	blobs  blobstore.Inventory
	wakeup chan struct{}
	uptime uptime // Run keeps it current

	mu       sync.Mutex
	requests map[keyRequest]bool // since the last check
}

type keyRequest struct {
	key    string
	stream store.Ref
}

// NewSyncMonitor returns a monitor that is idle until Run is called.
func NewSyncMonitor(keys *keyring.Keyring, blobs blobstore.Inventory) *SyncMonitor {
	return &SyncMonitor{keys: keys, blobs: blobs, wakeup: make(chan struct{}, 1), requests: make(map[keyRequest]bool)}
}

// NoteRequest notes that folder sync has written to a stream or read from its cursor. It does no I/O.
func (m *SyncMonitor) NoteRequest(c access.Client, stream store.Ref) {
	if c.Key == "" || c.Owner || stream.Name == admin.RecoveryStream {
		return
	}

	m.mu.Lock()
	m.requests[keyRequest{c.Key, stream}] = true
	m.mu.Unlock()
	wake.Signal(m.wakeup)
}

// Run calls silent for each device whose alert it raises, and changed when an alert may have begun
// or ended. It returns when ctx is done.
func (m *SyncMonitor) Run(ctx context.Context, log *slog.Logger, silent func(admin.Key), changed func()) {
	for {
		saved, err := m.recordSyncs(ctx)

		// After a start or a sleep, the devices need time to reconnect, and the clock to be set.
		var raised []admin.Key
		awake := m.uptime.get()
		if err == nil && awake >= wakeGrace {
			raised, err = m.keys.CountSilence(ctx)
		}
		if err != nil && ctx.Err() == nil {
			log.Warn("cannot record which devices sync", "error", err)
		}
		for _, key := range raised {
			silent(key)
		}
		if saved || len(raised) > 0 {
			changed()
		}

		if !wake.Sleep(ctx, syncPause) {
			return
		}
		wake.Wait(ctx, m.wakeup, overdueCheckInterval-syncPause)
	}
}

// recordSyncs passes the requests to streams with blobs on to the keyring.
func (m *SyncMonitor) recordSyncs(ctx context.Context) (saved bool, err error) {
	m.mu.Lock()
	requests := m.requests
	m.requests = make(map[keyRequest]bool)
	m.mu.Unlock()
	if len(requests) == 0 {
		return false, nil
	}

	folders, err := m.blobs.BlobStreams(context.WithoutCancel(ctx))
	for r := range requests {
		if slices.ContainsFunc(folders, func(f blobstore.Usage) bool { return f.Ref == r.stream }) {
			wrote, recordErr := m.keys.RecordSync(ctx, r.key)
			saved = saved || wrote
			err = errors.Join(err, recordErr)
		}
	}
	return saved, err
}

// silentKeys returns the active keys whose alert is raised.
func (sv StoreView) silentKeys(ctx context.Context) []store.AccessKey {
	keys, _ := sv.store.AccessKeys(ctx) // a failing database is reported elsewhere
	return slices.DeleteFunc(keys, func(stored store.AccessKey) bool {
		key := keyring.Describe(stored)
		return key.SyncAlert != admin.SyncAlertRaised || !key.Active(clock.Now())
	})
}

func silenceProblem(key admin.Key) admin.Problem {
	advice := "Start Hearth on that computer, and check its folders. If it is rarely used, turn this alert off in Devices, " +
		"or with hearth keys alert " + key.ID + " --off."
	if !key.Synced.IsZero() {
		advice = "It last synced on " + key.Synced.Local().Format("2 Jan 2006") + ". " + advice
	}
	title := fmt.Sprintf("“%s” has not synced for %d days or more.", key.Name, admin.SilentDays)
	return problem.New(problem.DeviceSilent, title, advice)
}

// silenceMessages returns the silent devices that no channel has been told about.
func (svc *Service) silenceMessages(ctx context.Context, titlePrefix string) (list []systemevents.Message) {
	for _, stored := range svc.silentKeys(ctx) {
		if stored.Sync.Reported {
			continue
		}
		key := keyring.Describe(stored)
		p := silenceProblem(key)
		list = append(list, systemevents.Message{
			Kind:  string(p.Code) + "/" + key.ID,
			Title: titlePrefix + key.Name + " " + problem.KindOf(p.Code).Title, Text: p.String(),
			Sent: func(ctx context.Context) error { return svc.MarkReported(ctx, key.ID) },
		})
	}
	return list
}

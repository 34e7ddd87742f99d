package relay

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"sync/atomic"
	"time"

	"hearth/internal/bucket"
	"hearth/relay/access"
	"hearth/relay/admin"
	"hearth/relay/backup"
	"hearth/relay/guard"
	"hearth/relay/maintenance"
	"hearth/relay/protocol"
	"hearth/relay/store"
	"hearth/relay/streamhttp"
)

// viewHeaderTimeout closes connections to a [BackupView] that send no request.
const viewHeaderTimeout = 10 * time.Second

// BackupView serves a backup's streams and blobs to package client, without restoring it. It is
// read-only, listens on loopback, and accepts only keys that stay in this process. It has no
// events, rules or schedules.
type BackupView struct {
	Source      string // path or URL of the backup
	Made        time.Time
	Encrypted   bool
	Incremental bool
	Streams     int // the number of streams, including those of events
	Entries     uint64
	Lacking     []string // corrupt streams that the backup omits
	LostStreams []string // those of Lacking that have lost both copies of a pack
	DamagedFile bool     // see [Restored]

	URL  string            // of the server
	Keys map[string]string // access keys, by space

	view     *maintenance.View
	packs    *backup.PackSource
	download *backup.Download // nil for a file
	hub      store.Hub
	server   http.Server
	observer viewObserver
}

// ViewedStream is a stream that a [BackupView] serves.
type ViewedStream struct {
	admin.StreamRef
	Created   time.Time
	Bytes     uint64 // of its entries and intact blobs
	HasBlobs  bool   // they are enabled
	LostBlobs uint64 // known to be missing or corrupt
}

// View verifies the file of the backup in o.Source or o.Bucket, and serves it. It keeps the
// entries, and a bucket's file, in the empty directory dir, and reads blobs when they are asked
// for. It ignores o.File, o.Force and o.AsCaller. The caller must close the view before o.Source.
func (o Restore) View(ctx context.Context, dir string) (_ *BackupView, err error) {
	v := new(BackupView)
	defer func() {
		if err != nil {
			err = errors.Join(err, v.Close())
		}
	}()

	b := maintenance.Backup{File: o.Source, Identities: o.Identities, Progress: o.Progress}
	if v.download, err = o.download(bucket.Patient(ctx), false, dir); err != nil {
		return nil, err
	}
	if v.download == nil {
		v.Source = o.Source.Name()
		b.Packs = backup.PacksBeside(ctx, v.Source, nil)
	} else {
		v.Source = cmp.Or(v.download.URL, o.Aside)
		b.File = v.download.File
		b.Blobs = v.download.Blobs
		b.Packs = v.download.Packs(bucket.Patient(ctx))
	}
	v.packs = b.Packs

	v.view, err = maintenance.OpenView(ctx, dir, b)
	if v.download != nil {
		v.download.Explain(ctx, err)
	}
	if err != nil {
		return nil, err
	}

	contents := v.view.Contents
	v.Made = contents.Made
	v.Encrypted = v.view.Encrypted
	v.Incremental = contents.Incremental
	v.Streams = len(contents.Streams)
	v.Entries = contents.Entries()
	v.Lacking = contents.Lacking
	v.LostStreams = contents.LostStreams
	v.DamagedFile = v.view.DamagedFile
	if err := v.serve(ctx); err != nil {
		return nil, err
	}
	return v, nil
}

func (v *BackupView) serve(ctx context.Context) error {
	v.Keys = make(map[string]string)
	grants := make(map[access.Digest]*access.Grant)
	for _, s := range v.view.Contents.Streams {
		if v.Keys[s.Space] == "" {
			key, digest := access.NewKey()
			v.Keys[s.Space] = key
			grants[digest] = access.NewGrant(access.Permissions{Space: s.Space})
		}
	}

	auth := access.Authenticator{
		Open: func() bool { return false }, RequireKeys: true,
		Lookup: func(d access.Digest) *access.Grant { return grants[d] },
	}
	streams := streamhttp.New(streamhttp.Options{
		Store: v.view.Store, Blobs: v.view.Blobs, Hub: &v.hub, Observer: &v.observer, Quota: v.view.Store.Quota,
		Bodies:  guard.NewLanes(smallBodyBudget, largeBodyBudget),
		Pages:   guard.NewBudget(pageReadBudget),
		Sending: guard.NewLanes(smallPageBudget, largePageBudget),

		Closing: func() bool { return false },
		Trouble: func() error { return nil },
	})

	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}

	// A client gives up on a request before the bucket's retries end, so no refusal has their cause.
	ctx = bucket.OnOutage(ctx, func(cause error) { v.observer.failure.Store(&cause) })

	v.URL = "http://" + listener.Addr().String()
	v.server.Handler = &guard.Completion{Next: auth.Handler(streams, streams.Refuse)}
	v.server.ReadHeaderTimeout = viewHeaderTimeout
	v.server.BaseContext = func(net.Listener) context.Context { return bucket.Patient(context.WithoutCancel(ctx)) }
	v.server.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, slog.LevelError)
	go v.server.Serve(listener) //nolint:errcheck // its clients report a failure
	return nil
}

// List returns the streams that v serves, ordered by space and name.
func (v *BackupView) List(ctx context.Context) (list []ViewedStream, err error) {
	usages, err := v.view.Store.BlobStreams(ctx)
	if err != nil {
		return nil, err
	}

	withBlobs := make(map[store.Ref]ViewedStream)
	for _, u := range usages {
		withBlobs[u.Ref] = ViewedStream{Bytes: u.Bytes, HasBlobs: true, LostBlobs: u.Lost}
	}

	for _, s := range v.view.Contents.Streams {
		if s.Kind != store.Entries {
			continue
		}

		viewed := withBlobs[s.Ref]
		viewed.StreamRef = admin.StreamRef(s.Ref)
		viewed.Created = s.CreatedAt
		viewed.Bytes += s.Bytes
		list = append(list, viewed)
	}
	return list, nil
}

// HasOnlySnapshots reports whether a stream's blobs are known to be an app's snapshots, so that it
// is not a synced folder. It reads the start of each blob, and stops at the first that is not a snapshot.
func (v *BackupView) HasOnlySnapshots(ctx context.Context, stream admin.StreamRef) bool {
	return v.view.HasOnlySnapshots(ctx, store.Ref(stream))
}

// VerifyBlobs reads the blobs beside the backup's file, and the spare copies of its packs. List
// then counts the lost blobs, and the server no longer lists them.
func (v *BackupView) VerifyBlobs(ctx context.Context, progress func(done, total uint64)) error {
	ctx = bucket.Patient(ctx)
	if err := v.packs.VerifySpares(ctx); err != nil {
		return err
	}
	return v.view.VerifyBlobs(ctx, progress)
}

// DamagedPacks returns the copies of packs that are known to be missing or corrupt.
func (v *BackupView) DamagedPacks() []protocol.BlobID { return v.packs.Damaged() }

// LostBlobs returns the blobs that are known to be missing or corrupt, up to [backup.MaxDamagedBlobs].
func (v *BackupView) LostBlobs(ctx context.Context) ([]protocol.BlobID, error) {
	return v.view.LostBlobs(ctx, backup.MaxDamagedBlobs)
}

// TakeFailure returns and forgets the cause of the last request that has failed in the server,
// which a client does not learn. It returns nil if there is none.
func (v *BackupView) TakeFailure() error {
	if err := v.observer.failure.Swap(nil); err != nil {
		return *err
	}
	return nil
}

// Close stops the server and closes the files in the view's directory.
func (v *BackupView) Close() error {
	err := v.server.Close()
	if v.view != nil {
		err = errors.Join(err, v.view.Close())
	}
	if v.download != nil {
		v.download.Close()
	}
	return err
}

// viewObserver keeps the last internal error.
type viewObserver struct{ failure atomic.Pointer[error] }

func (o *viewObserver) Refused(_ *http.Request, r streamhttp.Refusal) {
	if r.Status >= http.StatusInternalServerError && !errors.Is(r.Err, context.Canceled) {
		o.failure.Store(&r.Err)
	}
}

func (*viewObserver) Wrote(*http.Request, access.Client, store.Append, store.Written, int, time.Duration) {
}

func (*viewObserver) Read(*http.Request, access.Client, store.Read, store.Page, int, time.Duration, error) {
}

func (*viewObserver) BlobTransferred(context.Context, access.Client, streamhttp.Action, string, int64) {
}

func (*viewObserver) Polled(*http.Request, access.Client, store.Ref, protocol.Cursor, uint64) {}

func (*viewObserver) Waiting(int) {}

func (*viewObserver) Waited(context.Context, access.Client, int, int, time.Duration) {}

package relay

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"time"

	"hearth/internal/base/testhook"
	"hearth/internal/base/wake"
	"hearth/relay/admin"
	"hearth/relay/adminservice"
	"hearth/relay/datafolder"
	"hearth/relay/store"
	"hearth/relay/store/blobstore"
)

const (
	// verifyDelay postpones the first verification while clients reconnect.
	verifyDelay = 10 * time.Second

	// verifyInterval is short enough to find corruption while older backups still exist.
	verifyInterval = 24 * time.Hour

	// backgroundRest is the ratio of sleep to work, alternating every few milliseconds,
	// that limits a background job to a fifth of one CPU.
	backgroundRest = 4
)

// errCorruptDatabase stands for the faults that a verification has found. The log has their text.
var errCorruptDatabase = errors.New("the database is corrupt")

// startBackgroundReads starts the two jobs that read all rows.
func (r *Relay) startBackgroundReads() {
	if testhook.NoVerify == "" {
		r.background.Go(r.verifyLoop)

		path := filepath.Join(r.dir, datafolder.DigestsFile)
		r.background.Go(func() { r.digests.Run(r.ctx, r.store, path, verifyDelay, r.options.Logger) })
	}
}

// digestRest throttles the building of digests only while clients are at work, because searches are
// slow until it ends.
func (r *Relay) digestRest() int {
	if r.activity.idle() {
		return 0
	}
	return backgroundRest
}

// verifyLoop verifies all streams and a share of the blobs after startup and then daily.
func (r *Relay) verifyLoop() {
	for pause := verifyDelay; wake.Sleep(r.ctx, pause); pause = verifyInterval {
		v, err := r.store.Verify(r.ctx, store.Verify{Rest: backgroundRest})
		if err == nil {
			r.recordVerification(admin.StreamRef{}, adminservice.ToVerification(v))
		} else if !errors.Is(err, context.Canceled) && !errors.Is(err, store.ErrClosed) {
			r.options.Logger.Error("verification failed", "error", err)
			r.verifyError.Store(new(fmt.Errorf("verification failed: %w", err)))
		}

		blobs := blobstore.Verifier{Store: r.blobs.Store, Inventory: r.store, Service: r.blobs, Daily: true, Rest: backgroundRest}
		r.recordBlobVerification(blobs.Run(r.ctx))
	}
}

// recordBlobVerification logs the result of verifying blobs. The inventory holds the losses.
func (r *Relay) recordBlobVerification(result blobstore.Result, err error) {
	log := r.options.Logger
	for ref, lost := range result.Lost {
		log.Error("blobs are missing or corrupt", "space", ref.Space, "stream", ref.Name, "blobs", lost)
	}
	if err != nil && !errors.Is(err, context.Canceled) && !errors.Is(err, store.ErrClosed) {
		log.Error("verification of blobs failed", "error", err)
	} else if result.Blobs > 0 {
		log.Info("blobs verified", "blobs", result.Blobs, "bytes", result.Bytes)
	}

	r.automation.problems.Wake()
	r.hub.Nudge()
}

// recordVerification logs and publishes the result of verifying one stream, or all
// streams if only is zero.
func (r *Relay) recordVerification(only admin.StreamRef, v admin.Verification) {
	log := r.options.Logger
	for _, d := range v.Damaged {
		log.Error("stream is corrupt: stop the relay and run hearth verify --repair",
			"space", d.Space, "stream", d.Name, "position", d.Position, "reason", d.Reason)
	}
	level := slog.LevelInfo
	if !v.Sound() {
		level = slog.LevelError
	}
	log.Log(r.ctx, level, "verification finished", "streams", v.Streams, "entries", v.Entries, "bytes", v.Bytes,
		"damaged", len(v.Damaged), "faults", len(v.Faults), "took", v.Took)
	if only == (admin.StreamRef{}) {
		r.lastVerified.Store(new(time.Now()))
		r.verifyError.Store(nil)
	}
	r.recordFaults(v.Faults)
	if only == (admin.StreamRef{}) || !v.Sound() { // one intact stream neither starts nor ends a problem
		r.automation.problems.Wake()
	}
	r.systemEvents.ReportVerification(only, v)
	r.hub.Nudge()
	r.saveSuspects()
}

// recordFaults logs the faults of a verification. They are a problem until a full verification finds none.
func (r *Relay) recordFaults(faults []string) {
	for _, f := range faults {
		r.options.Logger.Error("database is corrupt: stop the relay and run hearth verify --repair", "fault", f)
	}
	if len(faults) > 0 {
		r.verifyError.Store(new(errCorruptDatabase))
	}
}

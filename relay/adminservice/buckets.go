package adminservice

import (
	"context"
	"errors"
	"strings"

	"hearth/internal/base/cause"
	"hearth/internal/bucket"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/relay/backup"
	"hearth/relay/store/blobstore"
)

var (
	errNoBucket = errors.New("no bucket is set up")
	errNoPlace  = errors.New("no backup folder or bucket is set up: name the folder or bucket to take over; if you have just set blob_store, restart the relay first")
)

// Offsite implements [admin.Reader].
func (sv StoreView) Offsite(ctx context.Context) (admin.Offsite, error) {
	var o admin.Offsite
	if err := blobstore.Status(ctx, sv.blobs.Store); errors.Is(err, bucket.ErrOtherCopy) {
		o.Foreign = append(o.Foreign, sv.blobs.URL())
	}

	if link := sv.blobs.ForeignLink(); link != "" {
		o.Foreign = append(o.Foreign, link)
	}
	if local := sv.backups.State(); errors.Is(local.Failed, bucket.ErrOtherCopy) {
		o.Foreign = append(o.Foreign, local.Folder)
	}

	s := sv.offsite.State()
	if errors.Is(s.Failed, bucket.ErrOtherCopy) {
		o.Foreign = append(o.Foreign, s.Bucket.URL)
	}
	o.Bucket = admin.Bucket{URL: s.Bucket.URL, Endpoint: s.Bucket.Endpoint, Region: s.Bucket.Region}
	o.HasKey = s.Bucket.HasKey()
	o.Limit = s.Limit
	o.Backups = toBackups(s)
	o.Note = s.Note
	o.OnHold = sv.holdAwaitsTakeover(ctx)
	return o, nil
}

// resolve completes a request's bucket from the plan.
func (sv StoreView) resolve(b admin.Bucket) (bucket.Config, error) {
	saved := sv.offsite.State().Bucket
	c := bucket.Config(b).OrKey(saved)
	if c.URL == "" {
		c = saved.WithKey(c)
	}
	if c.URL == "" {
		return c, errNoBucket
	}
	return c.Clean()
}

// BackUpOffsite implements [admin.Keeper].
func (sv StoreView) BackUpOffsite(ctx context.Context, b admin.Bucket) (admin.Backup, error) {
	c, err := sv.resolve(b)
	if err != nil {
		return admin.Backup{}, err
	}

	k, err := sv.offsite.BackUpToBucket(ctx, c)
	return toBackup(k), err
}

// BackUpOffsite implements [admin.Keeper]. Shutdown cancels the backup.
func (svc *Service) BackUpOffsite(ctx context.Context, b admin.Bucket) (admin.Backup, error) {
	ctx, cancel := svc.untilShutdown(ctx)
	defer cancel()

	created, err := svc.StoreView.BackUpOffsite(ctx, b)
	if err != nil && svc.relay.Context.Err() != nil {
		err = errors.New("the relay has stopped; the next backup resumes the upload")
	}
	return created, err
}

// TestBucket implements [admin.Keeper].
func (sv StoreView) TestBucket(ctx context.Context, b admin.Bucket) ([]string, error) {
	c, err := sv.resolve(b)
	if err != nil {
		return nil, err
	}
	return sv.offsite.TestBucket(ctx, c)
}

// TakeOver implements [admin.Keeper]. A takeover of everything ends the hold first, because the
// house must not wait for an unreachable backup. A named place may be a mistake, so it must succeed.
func (sv StoreView) TakeOver(ctx context.Context, t admin.Takeover) ([]string, error) {
	if t.Folder != "" || t.Bucket.URL != "" {
		places, err := sv.takePlaces(ctx, t)
		if err != nil {
			return places, err
		}
		return places, sv.hold.End()
	}

	wasOnHold := sv.holdAwaitsTakeover(ctx)
	if err := sv.hold.End(); err != nil || t.HoldOnly {
		return nil, err
	}

	places, err := sv.takePlaces(ctx, t)
	if wasOnHold && errors.Is(err, errNoPlace) {
		return nil, nil
	}
	return places, err
}

// takePlaces takes over buckets and folders. The content goes first, because it can be refused.
func (sv StoreView) takePlaces(ctx context.Context, t admin.Takeover) (places []string, err error) {
	take := func(place string, takeOver func() error) error {
		err := takeOver()
		if err == nil {
			places = append(places, place)
		}
		return err
	}
	takeContent := func() error { return sv.blobs.TakeOver(ctx, t.Force) }
	takeFolder := func(path string) error {
		return take(path, func() error { return sv.backups.TakeOverFolder(ctx, path) })
	}
	takeOffsite := func() error {
		c, err := sv.resolve(t.Bucket)
		if err != nil {
			return err
		}
		return take(c.URL, func() error { return sv.offsite.TakeOver(ctx, c) })
	}

	if err := checkBackupFolder(t.Folder); err != nil {
		return nil, err
	}

	content := sv.blobs.URL()
	switch {
	case t.Folder != "":
		err = takeFolder(t.Folder)
		return places, err
	case content != "" && strings.TrimRight(t.Bucket.URL, "/") == content:
		err = take(content, takeContent)
		return places, err
	case t.Bucket.URL != "":
		err = takeOffsite()
		return places, err
	case content != "":
		if err := take(content, takeContent); err != nil {
			return nil, err
		}
	}

	// The other places do not depend on each other.
	var linkErr, folderErr, offsiteErr error
	if link := sv.blobs.ForeignLink(); link != "" {
		linkErr = take(link, func() error { return sv.blobs.TakeOverLink(ctx) })
	}
	if local := sv.backups.State(); !local.Own || sv.foreignFolder() {
		folderErr = takeFolder(local.Folder)
	}
	if sv.offsite.State().Bucket.URL != "" {
		offsiteErr = takeOffsite()
	}

	// After a fire, the backup folder is gone too. Its own problem says so.
	if cause.Has[*backup.MissingError](folderErr) && len(places) > 0 {
		folderErr = nil
	}
	err = errors.Join(linkErr, folderErr, offsiteErr)
	if err == nil && len(places) == 0 {
		err = errNoPlace
	}
	return places, err
}

// foreignFolder reports whether another copy of the relay owns the backup folder.
func (sv StoreView) foreignFolder() bool {
	sv.backups.Refresh()
	return errors.Is(sv.backups.State().Failed, bucket.ErrOtherCopy)
}

// TakeOver implements [admin.Keeper]. Shutdown cancels its uploads.
func (svc *Service) TakeOver(ctx context.Context, t admin.Takeover) ([]string, error) {
	ctx, cancel := svc.untilShutdown(ctx)
	defer cancel()

	places, err := svc.StoreView.TakeOver(ctx, t)
	svc.relay.Runs.RulesChanged() // the hold may have ended, also after an error
	svc.relay.Hub.Nudge()
	return places, err
}

// offsiteProblems returns the current problem of the off-site backups, if any.
func offsiteProblems(s backup.State) problem.List {
	failure := backupProblem(s)
	switch {
	case errors.Is(s.Failed, bucket.ErrOtherCopy):
		return problem.List{takeoverProblem("Off-site backups are paused", s.Bucket.URL)}
	case failure != "":
		p := problem.New(problem.OffsiteFailed, "The off-site backup has a problem.", failure)
		p.Cause = backupCause(s)
		p.Hint = "This problem ends with the next good backup there: run hearth backup " + s.Bucket.URL + "."
		if errors.Is(s.Failed, bucket.ErrWrongKey) { // a backup without a schedule uses the AWS variables, but saves no key
			p.Hint = "To save another key, run hearth secrets add offsite_key_id and hearth secrets add offsite_secret. " + p.Hint
		}
		return problem.List{p}
	}
	return nil
}

func takeoverProblem(effect, url string) admin.Problem {
	return problem.New(problem.Takeover, effect+", because another copy of this relay owns "+url+".", "")
}

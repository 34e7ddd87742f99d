package synccmd

import (
	"cmp"
	"context"
	"errors"

	"hearth/app/internal/folders/foldermanager"
	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/folders/localrelay"
	"hearth/relay/client"
)

// incompleteError reports a sync that has left some files out. Their problems are saved already.
type incompleteError struct{ error }

// recordStatus is like [foldermanager.RecordStatus], and also saves that the relay refuses the access key
// or stays out of reach. The data folder's own relay or link reports its outage itself.
func recordStatus(data, state, dir string, s foldersync.Status) {
	switch {
	case isKeyRefused(data, state, s.Err):
		foldermanager.RecordFailure(state, dir, s)
	case foldermanager.IsOffline(s.Err) && !localrelay.UsesToken(data, state):
		foldermanager.RecordOutage(state, dir, s.Err)
	default:
		foldermanager.RecordStatus(state, dir, s)
	}
}

// isKeyRefused is false for the token of a relay or link, which changes with each restart.
func isKeyRefused(data, state string, err error) bool {
	return errors.Is(err, client.ErrRevoked) && !localrelay.UsesToken(data, state)
}

// mayBeMistyped reports whether a flag may have caused err. At a terminal, the user sees that.
func (c *Sync) mayBeMistyped(err error) bool {
	hasFlag := cmp.Or(c.Stream, c.Relay, c.AccessKeyFile, c.PassphraseFile, c.RecoveryFile) != ""
	return hasFlag && !errors.Is(err, foldersync.ErrMissing)
}

// syncAndRecord syncs the folder. If that fails, it saves the problem, because nobody may read the
// output of a cron job. The failure of a first sync or of a one-time change is only returned.
func (c *Sync) syncAndRecord(ctx context.Context, data string, p *printer) error {
	err := c.sync(ctx, data, p)
	_, incomplete := errors.AsType[incompleteError](err)
	if err == nil || incomplete || ctx.Err() != nil {
		return err
	}

	state := foldersync.StateDir(data, c.Dir)
	isChange := c.MoveTo != nil || len(c.LeaveOff)+len(c.BringBack)+len(c.UploadPurged) > 0
	if isChange || !foldersync.IsRemembered(state) || foldersync.IsSyncing(state) {
		return err
	}

	if p.isTerminal && c.mayBeMistyped(err) {
		return err
	}

	dir := foldersync.Resolve(c.Dir)
	if foldermanager.IsOffline(err) && !isKeyRefused(data, state, err) {
		foldermanager.RecordOutage(state, dir, err)
	} else {
		foldermanager.RecordFailure(state, dir, foldersync.Status{Err: err})
	}
	return err
}

// reportStatus makes the sync that follows a restore record its status, and reports that status until stop is called.
func reportStatus(ctx context.Context, o *foldersync.Options) (stop func()) {
	state := foldersync.StateDir(o.Data, o.Dir)
	o.OnStatus = func(s foldersync.Status) { recordStatus(o.Data, state, o.Dir, s) }
	return foldermanager.StartReports(ctx, o.Data)
}

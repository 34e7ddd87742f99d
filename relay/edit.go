package relay

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"hearth/internal/base/cause"
	"hearth/relay/access/keyring"
	"hearth/relay/admin"
	"hearth/relay/adminservice"
	"hearth/relay/automation/hooks"
	"hearth/relay/backup"
	"hearth/relay/datafolder"
	"hearth/relay/maintenance"
	"hearth/relay/store"
	"hearth/relay/store/sqlite"
	"hearth/relay/systemevents"
)

// Edit calls edit with the stopped relay in dir, which it creates if needed. Unlike [Open],
// whose errors it shares, it runs no automations and publishes no system events.
func Edit(ctx context.Context, dir string, edit func(admin.StoppedEditor) error) (err error) {
	lock, err := datafolder.LockDatabase(ctx, dir)
	if err != nil {
		return lockError(ctx, dir, err)
	}
	defer func() { err = errors.Join(err, lock.Close()) }()

	if _, err := maintenance.FinishRestore(dir); err != nil {
		return err
	}
	s, err := openDatabase(ctx, dir, DatabaseMissing(dir), sqlite.Options{})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.Close()) }()

	var withdrawn bool // see Relay.backUpWithdrawal
	keys, err := keyring.Open(ctx, s, keyring.LoadAddresses(dir, nil), func(change keyring.Change, _ admin.Key) {
		withdrawn = withdrawn || change.Withdraws()
	})
	if err != nil {
		return err
	}
	registry, err := hooks.Open(ctx, s, func(change string, _ admin.HookSpec) {
		withdrawn = withdrawn || change == hooks.Deleted
	})
	if err != nil {
		return err
	}

	editErr := edit(stoppedEditor{
		Keyring: keys, Registry: registry, Store: s,
		Inbox: systemevents.NewInbox(s, filepath.Join(dir, datafolder.AlertsFile), func() {}),
		dir:   dir,
	})
	if !withdrawn {
		return editErr
	}

	err = backup.RequestStopped(dir)
	if err != nil && editErr == nil {
		return cause.WithHint(fmt.Errorf("the change is saved, but Hearth cannot make a backup due: %w", err), `run "hearth backup"`)
	}
	return editErr
}

// stoppedEditor implements [admin.StoppedEditor].
type stoppedEditor struct {
	adminservice.Editor
	admin.Inbox
	dir string
}

func (e stoppedEditor) EraseStream(ctx context.Context, stream admin.StreamRef) error {
	return maintenance.Erase(ctx, e.dir, e.Store, store.Ref(stream))
}

func (e stoppedEditor) ReplaceCA(ctx context.Context) (admin.ReplacedCA, error) {
	certificates, err := openCertificates(e.dir, "", "")
	if err != nil {
		return admin.ReplacedCA{}, err
	}
	return certificates.ReplaceCA(ctx)
}

func (e stoppedEditor) ServerName(tlsCert, tlsKey string) (string, error) {
	certificates, err := openCertificates(e.dir, tlsCert, tlsKey)
	if err != nil {
		return "", err
	}
	return certificates.Names()[0], nil
}

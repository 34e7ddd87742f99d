package backups

import (
	"context"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"fyne.io/fyne/v2"

	"hearth/internal/base/wake"
	"hearth/internal/bucket"
	"hearth/relay/admin"
	"hearth/relay/backup/recovery"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/widgets"
)

// A relay reads the owners of its storage in the background after it starts. If that takes longer
// than ownerTimeout, Overview offers the takeover later.
const (
	ownerTimeout      = 15 * time.Second
	ownerPollInterval = 50 * time.Millisecond
)

// takeoverStep is the dialog after a restore that offers to take over the backup storage.
type takeoverStep struct {
	env    *shell.Env
	dialog *widgets.PagedDialog
	job    *shell.Job
	login  *widgets.Check // hidden and unchecked unless start at login is off

	blobsForeign bool       // the relay's content is in a bucket that it cannot use yet
	onHold       bool       // rules call no device by themselves until the takeover
	move         folderMove // zero unless the backup folder has another path on this computer
}

// folderMove is the saved path of a backup folder, and its path on this computer.
type folderMove struct{ from, to string }

// findMove detects that a new relay lacks its saved backup folder, and was restored from another.
func findMove(saved admin.Value[string], restored *Restored) folderMove {
	if !restored.NewRelay || restored.File == "" || saved.Origin != admin.OriginFile {
		return folderMove{}
	}

	source := filepath.Dir(restored.File)
	if recovery.IsBackupFolder(saved.Value) || !recovery.IsBackupFolder(source) {
		return folderMove{}
	}
	return folderMove{from: saved.Value, to: source}
}

// OfferTakeover asks whether a restored relay takes over its storage, if another copy owns it. A
// takeover can also turn on start at login, which a restore for a test must not. It calls next
// afterwards, whatever the answer. If the backup folder has moved, a takeover saves its new path.
func OfferTakeover(env *shell.Env, w fyne.Window, restored *Restored, next func()) {
	s := &takeoverStep{env: env}
	s.dialog = widgets.NewPagedDialog(w, "Continue the backups", dialogWidth, func() {
		s.job.Cancel()
		next()
	})
	if !s.dialog.Open() {
		return
	}

	s.start("Checking the backup storage…", func(ctx context.Context) (func(), error) {
		settings, err := env.Owner.Settings(ctx)
		if err != nil {
			return nil, err
		}

		move := findMove(settings.BackupFolder, restored)
		skipFolder := settings.BackupFolder.Origin == admin.OriginDefault || move.to != ""
		places, err := foreignPlaces(ctx, env.Owner, skipFolder)
		if move.to != "" {
			places = append(places, move.to)
		}
		if len(places) == 0 {
			return s.dialog.Close, err
		}

		offsite, err := env.Owner.Offsite(ctx)
		if err != nil {
			return nil, err
		}
		isBlobStore := func(place string) bool { return bucket.IsURL(place) && place != offsite.Bucket.URL }

		offerLogin := offersLogin(env, settings)
		return func() {
			s.move = move
			s.onHold = offsite.OnHold
			s.blobsForeign = slices.ContainsFunc(places, isBlobStore)
			s.login = newLoginCheck(offerLogin)
			s.ask(places, nil)
		}, nil
	}, func(error) { s.dialog.Close() }) // Overview reports it
}

// start shows status while it does work.
func (s *takeoverStep) start(status string, work func(context.Context) (func(), error), onError func(error)) {
	s.dialog.Show(widgets.Page(text(status), widgets.ButtonRow(widgets.NewButton("Skip", s.dialog.Close))), nil)
	s.job = new(shell.Job)
	s.job.Start(s.env, work, onError, s.env.Reload)
}

func (s *takeoverStep) ask(places []string, problem error) {
	confirm := func() {
		login := s.login.Checked
		s.start("Taking over…", func(ctx context.Context) (func(), error) {
			if s.move.to != "" {
				change := admin.Change{BackupFolder: &s.move.to}
				if _, err := s.env.Owner.Change(ctx, change); err != nil {
					return nil, err
				}
			}

			return s.dialog.Close, takeOver(ctx, s.env.Owner, login)
		}, func(err error) { s.ask(places, err) })
	}

	effect := "Automatic backups there are paused until this computer takes over."
	forTest := "If this restore is only a test, choose Not now."
	if s.blobsForeign {
		effect = "Until this computer takes over, the folders' files cannot be downloaded, and automatic backups there are paused."
		forTest = "If this restore is only a test, choose Not now, and read the files with “Get files…” in Backups."
	}

	if s.onHold {
		effect += " Until then, schedules and timers call no device."
	}

	again := "The Backups screen offers the takeover again."
	if s.move.to != "" {
		effect += " The backup folder " + oneLine(s.move.from) + " is not available here, so a takeover saves the new path. " +
			"Then update the recovery file under Backups."
		again = "To take over later, first choose the folder under Backups."
	}

	later := widgets.NewButton("Not now", s.dialog.Close)
	s.dialog.Show(widgets.Page(
		text("The backup is restored, but the earlier relay still owns "+oneLine(strings.Join(places, " and "))+". "+effect),
		text("If the earlier relay still runs, a takeover stops its backups there, and it can delete nothing there. "+
			"Turn it off, because devices cannot tell the two apart."),
		text(forTest+" "+again),
		s.login, errorText(problem),
		widgets.ButtonRow(later, widgets.PrimaryButton("Take over", confirm)),
	), later)
}

// foreignPlaces returns the places that a takeover affects, or none if the relay needs no takeover.
// With skipFolder, it does not wait for the relay to read its backup folder.
func foreignPlaces(ctx context.Context, c admin.Owner, skipFolder bool) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, ownerTimeout)
	defer cancel()

	isRead := func(b admin.Backups) bool {
		return b.Failed != "" || len(b.Kept)+len(b.Others) > 0
	}
	for {
		local, err := c.Backups(ctx)
		if err != nil {
			return nil, err
		}
		offsite, err := c.Offsite(ctx)
		if err != nil {
			return nil, err
		}

		places, bucket := offsite.Foreign, offsite.Bucket.URL
		localRead := skipFolder || isRead(local)
		switch {
		case len(places) > 0 && bucket != "" && !slices.Contains(places, bucket):
			return append(places, bucket), nil
		case len(places) > 0 || localRead && (bucket == "" || isRead(offsite.Backups)):
			return places, nil
		}

		if !wake.Sleep(ctx, ownerPollInterval) {
			return nil, ctx.Err()
		}
	}
}

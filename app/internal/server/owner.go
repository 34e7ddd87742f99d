package server

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"sync"

	"hearth/app/internal/attach"
	"hearth/app/internal/config"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/internal/base/escape"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/adminhttp"
	"hearth/relay/datafolder"
)

// ReadMode says why a command calls [WithReader], [WithKeeper] or [WithOwner]. None of them
// modifies the database of a stopped relay.
type ReadMode int

// Modes of reading. Configure refuses the leftover data of a linked computer.
const (
	Read      ReadMode = iota // shows or verifies data, or tests a channel
	Rescue                    // takes backups over, or makes a single backup
	Configure                 // changes settings, runs a backup plan or prepares an edit
)

// EditMode says why a command calls [WithEditor].
type EditMode int

// Modes of editing. Only Maintain accepts the leftover data of a linked computer.
const (
	Edit     EditMode = iota
	Maintain          // only repairs or lists
	Create            // creates a missing data folder
)

// Editor is the operations of [WithEditor]. All of them work on a stopped relay.
type Editor interface {
	admin.Editor
	admin.Inbox
	admin.CAReplacer
	admin.BlobRepairer
	admin.ActionSettings

	// Offsite returns only the bucket if the relay is stopped.
	Offsite(ctx context.Context) (admin.Offsite, error)
}

// WithReader calls do with the relay of a data folder. A stopped relay cannot start until do
// returns. If a link runs on the folder, do gets its relay; see [attach.Owner].
func WithReader(ctx context.Context, f config.FolderFlag, mode ReadMode, do func(admin.Reader) error) error {
	return WithOwner(ctx, f, mode, func(o admin.Owner) error { return do(o) })
}

// WithKeeper is like [WithReader], for a command that also changes something outside the database.
func WithKeeper(ctx context.Context, f config.FolderFlag, mode ReadMode, do func(admin.Keeper) error) error {
	return WithOwner(ctx, f, mode, func(o admin.Owner) error { return do(o) })
}

// WithOwner is like [WithReader], for a command that needs a running relay or tolerates failures.
// A stopped relay adds only Resources, TestChannel and the changes of backup settings to
// [admin.Keeper]. Its other operations fail with an error that says how to start it.
func WithOwner(ctx context.Context, f config.FolderFlag, mode ReadMode, do func(admin.Owner) error) error {
	p := policy{allowsLeftover: mode != Configure, notesLink: mode != Read, notesStopped: mode != Read}
	return p.connect(ctx, f, do, func(folder string) error { return readStopped(ctx, f, folder, do) })
}

// WithEditor is like [WithReader], but opens the database of a stopped relay for writing.
func WithEditor(ctx context.Context, f config.FolderFlag, mode EditMode, do func(Editor) error) error {
	p := policy{allowsLeftover: mode == Maintain, notesLink: true, notesStopped: mode != Maintain}
	running := func(o admin.Owner) error { return do(o) }
	return p.connect(ctx, f, running, func(folder string) error { return editStopped(ctx, f, folder, mode, do) })
}

// policy says which relay a command accepts, and when the command names that relay.
type policy struct {
	allowsLeftover bool // accepts the data that a former relay has left on a linked computer
	notesLink      bool
	notesStopped   bool
}

// connect calls running with the relay that serves the data folder, or else stopped with the folder's path.
func (p policy) connect(ctx context.Context, f config.FolderFlag, running func(admin.Owner) error, stopped func(folder string) error) error {
	folder, err := f.Path()
	if err != nil {
		return err
	}
	client, run, err := attach.Owner(ctx, folder)
	if err != nil {
		return err
	}

	if client != nil {
		defer client.Close()
		if run.Link && p.notesLink {
			noteLinkedRelay(folder, run.Name)
		}
		return running(client)
	}

	if p.allowsLeftover && config.HasDatabase(folder) {
		attach.NoteLeftover(folder)
	} else if err := attach.RefuseLeftover(folder); err != nil {
		return err
	}

	if p.notesStopped {
		NoteStopped(f, folder)
	}
	return stopped(folder)
}

// linkNote limits the note to one per command.
var linkNote sync.Once

// noteLinkedRelay names the relay that a command changes, if the linked folder also has a relay of its own.
func noteLinkedRelay(folder, name string) {
	if config.HasDatabase(folder) {
		linkNote.Do(func() { fmt.Fprintf(os.Stderr, "hearth: this command uses the linked relay %s\n", escape.Quote(name)) })
	}
}

// stoppedNote limits the note to one per command.
var stoppedNote sync.Once

// NoteStopped names the data folder of a stopped relay before a command changes it, unless --data
// has named it. The relay that the user means may run on a copy with the same labels and IDs.
func NoteStopped(f config.FolderFlag, folder string) {
	named := f.Data != os.Getenv("HEARTH_DATA")
	hasRelay := config.HasDatabase(folder) && !config.HasLink(folder)
	running, _ := datafolder.IsRunning(folder) // the command reports an unusable folder
	if named || !hasRelay || running {
		return
	}

	stoppedNote.Do(func() {
		fmt.Fprintf(os.Stderr, "note: this command uses the stopped relay in %s; for another relay, add --data DIR\n", terminal.Printable(folder))
	})
}

// PrepareFolder must precede a command that may create a relay's database without starting
// the relay. See [config.FolderFlag.ConfirmCreate] and [config.FillEmptyFile].
func PrepareFolder(ctx context.Context, f config.FolderFlag) error {
	folder, err := f.Path()
	if err != nil {
		return err
	}
	if err := f.ConfirmCreate(ctx); err != nil {
		return err
	}
	return config.FillEmptyFile(os.Stderr, folder)
}

func editStopped(ctx context.Context, f config.FolderFlag, folder string, mode EditMode, do func(Editor) error) (err error) {
	if mode == Create {
		err = PrepareFolder(ctx, f)
	} else { // fail as a reader does if the folder has no data
		err = readStopped(ctx, f, folder, func(admin.Owner) error { return nil })
	}
	if err != nil {
		return err
	}

	existed := config.HasDatabase(folder)
	return relay.Edit(ctx, folder, func(editor admin.StoppedEditor) error {
		if !existed {
			fmt.Fprintf(os.Stderr, "hearth: created a new relay in %s\n", terminal.Printable(folder))
		}
		return do(&stoppedEditor{StoppedEditor: editor, savedSettings: savedSettings{folder}})
	})
}

func readStopped(ctx context.Context, f config.FolderFlag, folder string, do func(admin.Owner) error) error {
	data, err := relay.OpenReadOnly(ctx, folder)
	if errors.Is(err, fs.ErrNotExist) {
		return cause.WithHint(fmt.Errorf("no relay data in %s", folder), f.NoRelayHint(attach.StartHint))
	}
	if err != nil {
		return err
	}
	f.WarnOfService()

	failing := adminhttp.NewClient(func() (url, token string, err error) {
		return "", "", attach.NotRunning(folder, f.NoRelayHint(attach.StartHint))
	})
	r := &stoppedKeeper{Keeper: data, notRunning: notRunning{failing}, savedSettings: savedSettings{folder}, data: data}
	r.loadBackupPlan = sync.OnceValue(r.assumeBackups)
	err = do(r)
	return errors.Join(err, data.Close())
}

// notRunning fails every operation. It embeds Owner one level deeper than the Keeper
// of a stopped relay, so it supplies only the methods that the Keeper lacks.
type notRunning struct{ admin.Owner }

// stoppedKeeper is the stopped relay of [WithReader], [WithKeeper] and [WithOwner].
type stoppedKeeper struct {
	admin.Keeper
	notRunning
	savedSettings
	data *relay.ReadOnlyRelay

	// loadBackupPlan calls assumeBackups once. Only backups need the settings file, so the
	// other operations work even if it is invalid.
	loadBackupPlan func() error
}

func (r *stoppedKeeper) assumeBackups() error {
	s, err := config.Load(config.ForFolder(r.folder))
	if err != nil {
		return err
	}
	if err := r.data.AssumeOffsite(s.OffsitePlan()); err != nil {
		return err
	}
	return r.data.AssumeBackups(s.BackupPlan())
}

// Overview implements [admin.Owner].
func (r *stoppedKeeper) Overview(ctx context.Context) (admin.Overview, error) {
	_ = r.loadBackupPlan() // Protection reports invalid settings
	return r.data.Overview(ctx)
}

// Backups implements [admin.Owner].
func (r *stoppedKeeper) Backups(ctx context.Context) (admin.Backups, error) {
	if err := r.loadBackupPlan(); err != nil {
		return admin.Backups{}, err
	}
	return r.data.Backups(ctx)
}

// Protection implements [admin.Owner].
func (r *stoppedKeeper) Protection(ctx context.Context, q admin.ProtectionQuery) (admin.Protection, error) {
	if err := r.loadBackupPlan(); err != nil {
		return admin.Protection{}, err
	}
	return r.data.Protection(ctx, q)
}

// BackUp implements [admin.Owner].
func (r *stoppedKeeper) BackUp(ctx context.Context, folder string, progress func(done, total uint64)) (admin.Backup, error) {
	if err := r.loadBackupPlan(); err != nil {
		return admin.Backup{}, err
	}
	return r.data.BackUp(ctx, folder, progress)
}

// Change saves backup settings. Other settings need a running relay.
func (r *stoppedKeeper) Change(ctx context.Context, change admin.Change) (string, error) {
	if change != (admin.Change{BackupChange: change.BackupChange}) {
		return r.notRunning.Change(ctx, change)
	}
	if err := r.loadBackupPlan(); err != nil {
		return "", err
	}

	s, err := config.Load(config.ForFolder(r.folder))
	if err != nil {
		return "", err
	}
	s, err = s.With(change)
	if err != nil {
		return "", err
	}

	if err := r.data.PlanBackups(s.BackupPlan(), change.BackupFolder != nil); err != nil {
		return "", err
	}
	if err := s.Saved.Write(r.folder); err != nil {
		return "", err
	}
	return config.BackupSummary(s.BackupPlan()), nil
}

// stoppedEditor is the stopped relay of [WithEditor].
type stoppedEditor struct {
	admin.StoppedEditor
	savedSettings
}

// AddHook creates a hook with the URL that it has when the relay starts with its saved
// settings.
func (e *stoppedEditor) AddHook(ctx context.Context, spec admin.HookSpec) (admin.NewHook, error) {
	s, err := config.Load(config.ForFolder(e.folder))
	if err != nil {
		return admin.NewHook{}, err
	}
	var serverName string
	if effectiveValues(s).Share.Value {
		serverName, err = e.ServerName(s.TLSFiles())
		if err != nil {
			return admin.NewHook{}, err
		}
	}

	hook, err := e.StoppedEditor.AddHook(ctx, spec)
	if err != nil {
		return hook, err
	}
	hook.Notes = []string{"The relay is stopped, so the address comes from its saved settings. Adjust it if you start the relay with another port."}
	return withHookURLs(hook, s, configuredAddrs(s), serverName), nil
}

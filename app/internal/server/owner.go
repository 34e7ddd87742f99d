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
	"hearth/internal/base/escape"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/adminhttp"
	"hearth/relay/datafolder"
)

// Mode selects how [WithOwner] opens a stopped relay.
type Mode int

// Modes. Only Read, Rescue and Maintain may use the leftover data of a linked computer.
const (
	Read      Mode = iota // for admin.Reader and channel tests; the database is not modified
	Rescue                // like Read, for a takeover or a single backup
	Configure             // like Read, for a command that changes settings, runs a backup plan or prepares an edit
	Edit                  // for admin.Editor, admin.Inbox and action settings
	Maintain              // like Edit, for a command that only repairs or lists
	Create                // like Edit, and creates a missing data folder
)

func (m Mode) allowsLeftover() bool { return m == Read || m == Rescue || m == Maintain }

// WithOwner calls do with the relay of a data folder. A running relay supports every
// operation. A stopped one supports those of mode and cannot start until do returns.
// If a link runs on the folder, do gets its relay; see [attach.Owner].
func WithOwner(ctx context.Context, f config.FolderFlag, mode Mode, do func(admin.Owner) error) error {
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
		if run.Link && mode != Read {
			noteLinkedRelay(folder, run.Name)
		}
		return do(client)
	}

	if mode.allowsLeftover() && config.HasDatabase(folder) {
		attach.NoteLeftover(folder)
	} else if err := attach.RefuseLeftover(folder); err != nil {
		return err
	}

	if mode != Read && mode != Maintain {
		NoteStopped(f, folder)
	}

	switch mode {
	case Read, Rescue, Configure:
		return readStopped(ctx, f, folder, do)
	case Edit, Maintain: // fail as a reader does if the folder has no data
		err = readStopped(ctx, f, folder, func(admin.Owner) error { return nil })
	case Create:
		err = PrepareFolder(ctx, f)
	}
	if err != nil {
		return err
	}

	existed := config.HasDatabase(folder)
	return relay.Edit(ctx, folder, func(editor admin.StoppedEditor) error {
		if !existed {
			fmt.Fprintf(os.Stderr, "hearth: created a new relay in %s\n", terminal.Printable(folder))
		}
		return do(&stoppedEditor{StoppedEditor: editor, notRunning: newNotRunning(f, folder), folder: folder})
	})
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

func readStopped(ctx context.Context, f config.FolderFlag, folder string, do func(admin.Owner) error) error {
	data, err := relay.OpenReadOnly(ctx, folder)
	if errors.Is(err, fs.ErrNotExist) {
		return terminal.WithHint(fmt.Errorf("no relay data in %s", folder), f.NoRelayHint(attach.StartHint))
	}
	if err != nil {
		return err
	}
	f.WarnOfService()

	r := &stoppedReader{Reader: data, notRunning: newNotRunning(f, folder), folder: folder, data: data}
	r.loadBackupPlan = sync.OnceValue(r.assumeBackups)
	err = do(r)
	return errors.Join(err, data.Close())
}

// notRunning fails every operation. It embeds Owner one level deeper than the other fields
// of a stopped relay, so it supplies only the methods that they lack.
type notRunning struct{ admin.Owner }

func newNotRunning(f config.FolderFlag, folder string) notRunning {
	client := adminhttp.NewClient(func() (url, token string, err error) {
		return "", "", attach.NotRunning(folder, f.NoRelayHint(attach.StartHint))
	})
	return notRunning{client}
}

// stoppedReader is a stopped relay in mode Read, Rescue or Configure.
type stoppedReader struct {
	admin.Reader
	notRunning
	folder string
	data   *relay.ReadOnlyRelay

	// loadBackupPlan calls assumeBackups once. Only backups need the settings file, so the
	// other operations work even if it is invalid.
	loadBackupPlan func() error
}

func (r *stoppedReader) assumeBackups() error {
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
func (r *stoppedReader) Overview(ctx context.Context) (admin.Overview, error) {
	_ = r.loadBackupPlan() // Protection reports invalid settings
	return r.data.Overview(ctx)
}

// Backups implements [admin.Owner].
func (r *stoppedReader) Backups(ctx context.Context) (admin.Backups, error) {
	if err := r.loadBackupPlan(); err != nil {
		return admin.Backups{}, err
	}
	return r.data.Backups(ctx)
}

// Protection implements [admin.Owner].
func (r *stoppedReader) Protection(ctx context.Context, q admin.ProtectionQuery) (admin.Protection, error) {
	if err := r.loadBackupPlan(); err != nil {
		return admin.Protection{}, err
	}
	return r.data.Protection(ctx, q)
}

// BackUp implements [admin.Owner].
func (r *stoppedReader) BackUp(ctx context.Context, folder string, progress func(done, total uint64)) (admin.Backup, error) {
	if err := r.loadBackupPlan(); err != nil {
		return admin.Backup{}, err
	}
	return r.data.BackUp(ctx, folder, progress)
}

// Change saves backup settings. Other settings need a running relay.
func (r *stoppedReader) Change(ctx context.Context, change admin.Change) (string, error) {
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

// stoppedEditor is a stopped relay in mode Edit, Maintain or Create.
type stoppedEditor struct {
	admin.StoppedEditor
	notRunning
	folder string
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

package synccmd

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/alecthomas/kong"
	"github.com/dustin/go-humanize/english"

	"hearth/app/internal/folders/foldermanager"
	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/folders/localrelay"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/internal/base/input"
	"hearth/internal/base/wake"
	"hearth/relay/protocol"
)

// Sync is the sync command.
type Sync struct {
	Dir    string `arg:"" optional:"" type:"path" help:"The folder to sync."`
	Stream string `help:"The stream that holds the folder (default: as last time, else the folder's name)." placeholder:"NAME"`
	Flags
	Traffic
	RecoveryFile     string   `aliases:"identity" help:"Join with the recovery file instead of the passphrase. Also named --identity." type:"path" placeholder:"FILE"`
	MaxFileSize      fileSize `help:"Skip larger files (default: as last time, else the maximum of 64GiB; 256MiB in format 1)." placeholder:"SIZE" type:"size"`
	UploadPurged     []string `help:"Upload a file or directory again although it was purged, or deleted before this computer joined or was restored (repeatable)." type:"bytes" placeholder:"PATH" sep:"none"`
	LeaveOff         []string `help:"Upload a directory, free its space on this computer only, and stop downloading it; then sync (repeatable)." type:"bytes" placeholder:"PATH" sep:"none"`
	BringBack        []string `help:"Sync a directory again that was left off (repeatable)." type:"bytes" placeholder:"PATH" sep:"none"`
	Directories      bool     `help:"List the directories with their sizes as of the last sync, and exit." xor:"mode,move"`
	MoveTo           *string  `help:"Move the folder to a new stream with a new passphrase, then sync." placeholder:"STREAM" xor:"move"`
	RecoveryFileLost bool     `help:"With --move-to: the recovery file was lost or stolen, and you have not replaced it since. Hearth never uses the current file for a folder again."`
	Once             bool     `help:"Sync once and exit; the status is 1 if a file fails." xor:"mode"`
	All              bool     `help:"Sync every folder that the command or the window has synced, except paused ones."`
	Yes              bool     `help:"Do not ask before the first sync, a move, --leave-off or --forget."`
	Forget           bool     `help:"Delete this computer's sync state and folder key, and keep the files that are here." xor:"mode,move"`
}

// Help returns the command's detailed help.
func (*Sync) Help() string {
	return `Run it on each computer with the same stream and passphrase. Names and contents are encrypted before they leave the computer. List files to leave out in .hearthignore, in gitignore syntax.

Without a terminal, --leave-off and a missing directory need --yes. So does a join without --stream if both sides have files and share none. --leave-off is applied before --bring-back, so --bring-back Videos --leave-off Videos/2023 downloads a part of Videos.

The exit code of --once is 1 if the sync or a file fails. Conflicts and skipped files, such as symbolic links and oversized files, only cause a warning.

Examples:

  hearth sync ~/Notes --stream notes
  hearth sync ~/Notes --once
  hearth sync ~/Notes --recovery-file hearth-recovery.txt
  hearth sync ~/Photos --leave-off Videos --once
  hearth sync --all
  hearth sync ~/Notes --move-to notes-2`
}

// Validate checks the combination of arguments.
func (c *Sync) Validate(k *kong.Context) error {
	general := Sync{FolderFlag: c.FolderFlag, Traffic: c.Traffic, Once: c.Once, All: true, Yes: c.Yes}
	switch hasDir := strings.HasSuffix(k.Command(), "<dir>"); {
	case c.All && (hasDir || !reflect.DeepEqual(*c, general)):
		return errors.New("--all takes no folder, and no flags except --data, --once, --limit and --hold-large-files")
	case !c.All && !hasDir:
		return errors.New(`expected "<dir>" or --all`)
	case len(c.LeaveOff)+len(c.BringBack) > 0 && (c.Forget || c.Directories):
		return errors.New("--leave-off and --bring-back cannot be used with --forget or --directories")
	case c.RecoveryFileLost && c.MoveTo == nil:
		return errors.New("--recovery-file-lost needs --move-to")
	case c.RecoveryFile != "" && c.PassphraseFile != "" && c.MoveTo == nil:
		return errors.New("use either --recovery-file or --passphrase-file")
	}
	return nil
}

type fileSize int64

// UnmarshalText parses a size with an optional unit.
func (s *fileSize) UnmarshalText(text []byte) error {
	n, err := input.Size(string(text))
	if err != nil || n == 0 || n > foldersync.MaxFileSizeLimit {
		return errors.New("must be a size of at most 64GiB, such as 500MB")
	}
	*s = fileSize(n)
	return nil
}

// Run executes the command.
func (c *Sync) Run(ctx context.Context, out io.Writer) error {
	data, err := c.Path()
	if err != nil {
		return err
	}

	if !c.Directories {
		stopReports := foldermanager.StartReports(ctx, data)
		defer stopReports()
	}

	ctx = c.limited(ctx)
	if c.All {
		foldermanager.CollectEarly()
		return c.syncAll(ctx, data, out)
	}
	if c.Dir == "" {
		return errEmptyDir
	}
	if c.Directories {
		return withFolderHint(listDirectories(out, data, c.Dir), data, c.Dir)
	}
	if c.Forget {
		return withHint(c.forget(ctx, data, out))
	}

	if err := c.createDir(ctx, data); err != nil {
		return err
	}
	err = c.syncAndRecord(ctx, data, newPrinter(out, os.Stderr))
	return withFolderHint(err, data, c.Dir)
}

// sync opens the folder again if its data folder is restored meanwhile.
func (c *Sync) sync(ctx context.Context, data string, p *printer) error {
	const checkInterval = 3 * time.Second

	for {
		err := c.openAndSync(ctx, data, p)
		if !errors.Is(err, foldersync.ErrStateReplaced) {
			return err
		}

		p.warn(cause.Text(err) + "; the sync resumes when its state is back. Restart any relay or link that runs on that data folder")
		p.recovered = time.Time{} // as in the next status
		for known := false; !known; {
			if !wake.Sleep(ctx, checkInterval) {
				return err
			}
			_, known, _ = foldersync.Check(foldersync.Options{Dir: c.Dir, Data: data}) // the restore may be incomplete
		}
	}
}

func (c *Sync) openAndSync(ctx context.Context, data string, p *printer) error {
	s, known, err := c.prepare(data)
	if err != nil {
		return err
	}
	out := p.out
	s.printer = p
	s.printer.dir = s.Dir
	s.printer.data = data
	defer s.printer.clear()
	c.applyHold(s)

	if s.relayNote != p.relayNote { // --all opens a folder again after each failure
		p.relayNote = s.relayNote
		s.nameRelay(out)
	}

	s.OnCopy = s.printer.printCopy
	s.OnMoveRepeated = s.reportRepeatedMove

	dir := foldersync.Resolve(s.Dir)
	weekly := &localrelay.Weekly{RelayData: localrelay.RelayFolder(data), OnResult: s.printer.printWeekly}
	runner := foldermanager.Runner{
		Options: &s.Options,
		Weekly:  weekly,
		Open:    func(ctx context.Context) (*foldersync.Folder, error) { return c.open(ctx, s, known, out) },
		Sync: func(ctx context.Context, folder *foldersync.Folder) error {
			return c.syncAndClose(ctx, s, folder, known, weekly)
		},
		SaveKey: func(ctx context.Context, folder *foldersync.Folder, status foldersync.Status) {
			// Waiting for the relay's answer keeps a mistyped URL from being saved.
			if status.Phase != foldersync.Retrying {
				s.saveIfChanged(ctx, folder.Key())
			}
		},
		Report: func(status foldersync.Status) {
			if c.All && !c.Once {
				foldermanager.ExpectSync(s.state)
			}
			recordStatus(data, s.state, dir, status)
			s.printer.printStatus(status)
		},
		Busy: func() bool { return s.moving || len(s.leaveOff) > 0 },
	}
	return runner.Run(ctx)
}

// saveIfChanged saves the key and the relay on its first call, and then whenever the key changes.
func (s *session) saveIfChanged(ctx context.Context, key []byte) {
	if s.isSaved && bytes.Equal(key, s.Key) {
		return
	}

	s.isSaved = true
	if err := s.save(ctx, key); err != nil {
		s.printer.printError(err)
	}
}

// syncAndClose syncs the open folder, and follows its moves to other streams.
func (c *Sync) syncAndClose(ctx context.Context, s *session, folder *foldersync.Folder, known bool, weekly *localrelay.Weekly) (err error) {
	defer func() {
		closeErr := folder.Close()
		err = cmp.Or(err, closeErr)
	}()

	out := s.printer.out
	if !known {
		s.saveIfChanged(ctx, folder.Key()) // or, after an interrupted first pass, the next run would use the default relay
	}
	if !known && s.recoveryFile != nil {
		s.coverLaterFolders(ctx, out)
	}

	if c.MoveTo != nil {
		if err := c.askIfFileWasLost(ctx, s, out); err != nil {
			return err
		}
		if err := s.move(ctx, folder, *c.MoveTo, out); err != nil {
			return err
		}
	}

	for {
		err := c.run(ctx, s, folder, weekly)
		moved, ok := errors.AsType[*foldersync.MovedError](err)
		if !ok {
			return err
		}
		s.printer.clear()
		if err := s.follow(ctx, folder, moved.Stream, out); err != nil {
			return err
		}
	}
}

// prepare applies the flags, and reports whether the folder has been synced before.
func (c *Sync) prepare(data string) (s *session, known bool, err error) {
	s, err = c.load(data, c.Dir)
	if err != nil {
		return nil, false, err
	}
	s.UploadPurged, err = folderPaths(c.Dir, c.UploadPurged)
	if err != nil {
		return nil, false, err
	}
	if s.leaveOff, err = folderPaths(c.Dir, c.LeaveOff); err != nil {
		return nil, false, err
	}
	if s.bringBack, err = folderPaths(c.Dir, c.BringBack); err != nil {
		return nil, false, err
	}
	if slices.ContainsFunc(s.leaveOff, func(dir string) bool { return slices.Contains(s.bringBack, dir) }) {
		return nil, false, errors.New("--leave-off and --bring-back name the same directory")
	}
	if c.RecoveryFile != "" {
		if s.recoveryFile, err = readRecoveryFile(c.RecoveryFile); err != nil {
			return nil, false, err
		}
	}
	s.unattended = c.All
	s.Stream = c.Stream
	s.MaxFileSize = int64(c.MaxFileSize)

	s.Stream, known, err = foldersync.Check(s.Options)
	if err != nil || c.MoveTo == nil {
		return s, known, err
	}

	if !known {
		return nil, false, cause.WithHint(fmt.Errorf("%s: %w", c.Dir, foldersync.ErrNotSynced), "sync it before you move it, and "+sameData)
	}
	if *c.MoveTo == s.Stream {
		return nil, false, cause.WithHint(fmt.Errorf("the folder already uses the stream %q", s.Stream), "choose a new name, or sync without --move-to")
	}
	s.Passphrase = "" // the file holds the new one
	_, err = protocol.ParseName(*c.MoveTo)
	return s, known, err
}

// open opens the folder. A first sync that fails or is declined leaves no state.
func (c *Sync) open(ctx context.Context, s *session, known bool, out io.Writer) (*foldersync.Folder, error) {
	if !known && s.unattended {
		return nil, cause.New("the folder has to join its stream again, because its marker or sync state is missing, damaged or replaced", s.enterPassphrase())
	}
	if !known || c.Relay == localRelay {
		if err := localrelay.UnpinRelay(s.state); err != nil {
			return nil, err
		}
	}
	if known {
		return s.openFolder(ctx, true)
	}

	_, stateErr := os.Stat(s.state)
	folder, err := c.openFirst(ctx, s, out)
	if err != nil && errors.Is(stateErr, fs.ErrNotExist) && foldersync.SavedStream(s.state) == "" {
		_ = foldersync.Forget(s.Data, s.Dir) // leftovers are harmless
	}
	return folder, err
}

func (c *Sync) run(ctx context.Context, s *session, folder *foldersync.Folder, weekly *localrelay.Weekly) error {
	if err := c.selectDirectories(ctx, s, folder); err != nil {
		return err
	}

	if c.Once {
		defer weekly.Wait()
		err := syncOnce(ctx, folder)
		weekly.Start(ctx, s.Options, foldersync.Status{Err: err}) // a failed pass reports no status
		if err == nil && s.unfreed > 0 {
			return fmt.Errorf("%s could not be freed", english.Plural(s.unfreed, "file", "files"))
		}
		return err
	}
	if !c.All {
		fmt.Fprintf(s.printer.out, "Syncing %s with the stream %q. Press Ctrl+C to stop.\n", terminal.Printable(c.Dir), folder.Stream())
	}
	if err := folder.Run(ctx); !errors.Is(err, context.Canceled) {
		return err
	}
	return nil
}

func syncOnce(ctx context.Context, folder *foldersync.Folder) error {
	status, err := folder.Sync(ctx)
	if err != nil {
		return err
	}
	var failed int
	for _, p := range status.Problems {
		if p.NoSpace {
			return incompleteError{errors.New("the folder does not fit on this disk")}
		}
		if !p.Skipped {
			failed++
		}
	}
	if failed > 0 {
		return incompleteError{fmt.Errorf("%s could not be synced", english.Plural(failed, "file", "files"))}
	}
	return nil
}

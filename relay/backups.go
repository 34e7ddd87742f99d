package relay

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"strings"

	"github.com/go-json-experiment/json/jsontext"

	"hearth/relay/archive"
	"hearth/relay/backup"
	"hearth/relay/console"
)

// maxBackupFileSize limits each file that is backed up with the database, in bytes. The
// files are typically a few hundred bytes.
const maxBackupFileSize = 64 << 10

// BackupFolder returns the default backup folder inside the data folder dir. Backups
// there protect against mistakes, but not against disk failure.
func BackupFolder(dir string) string { return filepath.Join(dir, "backups") }

// newBackupManager returns the backup manager for a data folder. A non-nil changed means
// that the relay is running, so backups are throttled like background verification.
func newBackupManager(dir string, source backup.Source, id string, o Options, changed func()) *backup.Keeper {
	m := backup.Maker{
		Source: source, Relay: id, Version: o.Version, Free: func(folder string) uint64 { return availableBytes(dir, folder) },
		Files: func(encrypted bool) ([]archive.File, error) { return filesOf(dir, encrypted) },
	}
	if changed != nil {
		m.Rest = backgroundRest
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	return backup.NewKeeper(m, withDefaults(dir, o.Backups), o.Logger, changed)
}

// availableBytes returns the disk space that backups may use in folder, or 0 if it is
// unknown. In the default folder it leaves a reserve for the relay.
func availableBytes(dir, folder string) uint64 {
	free := diskFree(folder)
	if free > 0 && folder == BackupFolder(dir) {
		return max(1, free-min(free, scarce))
	}
	return free
}

// withDefaults fills in the unset fields of p.
func withDefaults(dir string, p backup.Plan) backup.Plan {
	defaultFolder := BackupFolder(dir)
	if p.Folder == "" {
		p.Folder = defaultFolder
	}
	if p.Keep == 0 {
		p.Keep = backup.DefaultKeep
	}
	p.Own = p.Folder == defaultFolder
	return p
}

// BackupFiles returns the files to back up with the database. The identity key and the
// secrets in the settings are included only in encrypted backups.
func filesOf(dir string, encrypted bool) (list []archive.File, err error) {
	names := []string{settingsFile}
	if encrypted {
		names = append(names, identityFile)
	}
	for _, name := range names {
		data, err := readLimited(filepath.Join(dir, name))
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return nil, err
		}
		if name == settingsFile && !encrypted {
			if data = withoutSecrets(data); data == nil {
				continue
			}
		}
		list = append(list, archive.File{Name: name, Data: data})
	}
	return list, nil
}

// withoutSecrets removes the automation secrets from settings. It returns nil for
// malformed settings, which could hold secrets anywhere.
func withoutSecrets(settings []byte) []byte {
	text := jsontext.Value(bytes.TrimPrefix(settings, []byte("\xef\xbb\xbf"))) // some editors write a byte order mark
	var all map[string]json.RawMessage
	if !text.IsValid() || json.Unmarshal(text, &all) != nil {
		return nil
	}
	found := false
	for name, value := range all {
		if !strings.EqualFold(name, "automations") {
			continue
		}
		var automations map[string]json.RawMessage
		if json.Unmarshal(value, &automations) != nil {
			return nil
		}
		maps.DeleteFunc(automations, func(name string, _ json.RawMessage) bool {
			secret := strings.EqualFold(name, "secrets")
			found = found || secret
			return secret
		})
		all[name], _ = json.Marshal(automations) // cannot fail: the values were just parsed
	}
	if !found {
		return settings
	}
	rest, _ := json.MarshalIndent(all, "", "  ")
	return rest
}

func readLimited(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, maxBackupFileSize+1))
	if err == nil && len(data) > maxBackupFileSize {
		err = fmt.Errorf("%s is larger than %d bytes", path, maxBackupFileSize)
	}
	return data, err
}

// PlanBackups applies a new backup plan. If chosen is set or the folder has changed, the
// folder is marked as a backup folder; it must exist unless it is the default. On error
// the previous plan stays in effect.
func (r *Relay) PlanBackups(p backup.Plan, chosen bool) error {
	return r.backups.Change(withDefaults(r.dir, p), chosen)
}

// AssumeBackups loads the plan that is already in effect. The caller supplies it because
// the relay does not interpret the settings file.
func (s *ReadOnlyRelay) AssumeBackups(p backup.Plan) error {
	return s.backups.Assume(withDefaults(s.dir, p))
}

// PlanBackups applies a new backup plan, like [Relay.PlanBackups].
func (s *ReadOnlyRelay) PlanBackups(p backup.Plan, chosen bool) error {
	return s.backups.Change(withDefaults(s.dir, p), chosen)
}

// Backups implements [console.Relay].
func (l look) Backups(context.Context) (console.Backups, error) {
	s := l.backups.State()
	b := console.Backups{
		Folder: s.Folder, Every: s.Every, Keep: s.Keep, Recipient: s.Recipient, Next: s.Next, Failed: backupProblem(s),
		Running: s.Running, Done: s.Done, Total: s.Total,
	}
	for _, k := range s.Kept {
		b.Kept = append(b.Kept, toBackup(k))
	}
	if len(b.Kept) > 0 {
		b.Last = b.Kept[0].Made
	}
	return b, nil
}

// Backups implements [console.Relay].
func (s *ReadOnlyRelay) Backups(ctx context.Context) (console.Backups, error) {
	s.backups.Look()
	return s.look.Backups(ctx)
}

func toBackup(k backup.Kept) console.Backup {
	b := console.Backup{
		Name: k.Name, Made: k.Made, Bytes: uint64(k.Bytes), Streams: k.Streams, Entries: k.Entries, Encrypted: k.Encrypted,
	}
	for _, l := range k.Lacking {
		b.Lacking = append(b.Lacking, console.StreamRef(l))
	}
	return b
}

// backupProblem describes the current backup problem, or returns "".
func backupProblem(s backup.State) string {
	switch {
	case s.Failed != nil:
		text := s.Failed.Error()
		return "Backup failed: " + strings.TrimSuffix(text, ".") + "."
	case len(s.Kept) > 0 && len(s.Kept[0].Lacking) > 0:
		return fmt.Sprintf("The latest backup omits the corrupt stream %q and possibly others. All older backups are being kept.",
			s.Kept[0].Lacking[0].Name)
	default:
		return ""
	}
}

// BackUp implements [console.Relay].
func (l look) BackUp(ctx context.Context, folder string, progress func(done, total uint64)) (console.Backup, error) {
	if folder != "" && !filepath.IsAbs(folder) {
		return console.Backup{}, fmt.Errorf("backup folder %q is not an absolute path", folder)
	}
	k, err := l.backups.BackUp(ctx, folder, progress)
	if errors.Is(err, backup.ErrRunning) {
		err = console.ErrBackingUp
	}
	return toBackup(k), err
}

// BackUp implements [console.Relay]. Shutdown cancels the backup.
func (v view) BackUp(ctx context.Context, folder string, progress func(done, total uint64)) (console.Backup, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(v.relay.ctx, cancel)()
	return v.look.BackUp(ctx, folder, progress)
}

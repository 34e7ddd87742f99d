package consoleservice

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"hearth/relay/backup"
	"hearth/relay/console"
)

// Backups implements [console.Relay].
func (sv StoreView) Backups(context.Context) (console.Backups, error) {
	s := sv.backups.State()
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
func (sv StoreView) BackUp(ctx context.Context, folder string, progress func(done, total uint64)) (console.Backup, error) {
	if folder != "" && !filepath.IsAbs(folder) {
		return console.Backup{}, fmt.Errorf("backup folder %q is not an absolute path", folder)
	}
	k, err := sv.backups.BackUp(ctx, folder, progress)
	if errors.Is(err, backup.ErrRunning) {
		err = console.ErrBackingUp
	}
	return toBackup(k), err
}

// BackUp implements [console.Relay]. Shutdown cancels the backup.
func (svc *Service) BackUp(ctx context.Context, folder string, progress func(done, total uint64)) (console.Backup, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(svc.relay.Context, cancel)()
	return svc.StoreView.BackUp(ctx, folder, progress)
}

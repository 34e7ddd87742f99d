package restore

import (
	"context"
	"fmt"
	"iter"
	"os"
	"path/filepath"
	"slices"

	"hearth/app/internal/config"
	"hearth/internal/bucket"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/backup"
)

// RepairSources returns the backups in the places that r names, in the settings, and in the data
// folder, and the names of those places. It does not need the database. identities is as in [backup.Places].
func RepairSources(ctx context.Context, folder string, r admin.RepairRequest, identities func() []byte) (_ iter.Seq[backup.RepairSource], names []string) {
	places := backup.Places{Paths: slices.Clone(r.Paths), TempDirs: []string{folder, os.TempDir()}, Identities: identities, WithRights: r.WithRights}
	add := func(path string) {
		if path != "" && !slices.Contains(places.Paths, path) {
			places.Paths = append(places.Paths, path)
		}
	}

	settings, settingsErr := config.Load(config.ForFolder(folder))
	own := relay.BackupFolder(folder)
	if chosen := settings.BackupPlan().Folder; chosen != own {
		add(chosen)
	}
	entries, err := os.ReadDir(own)
	hasBackups := slices.ContainsFunc(entries, func(e os.DirEntry) bool { return backup.HasBackupSuffix(e.Name()) })
	if hasBackups || err != nil && !os.IsNotExist(err) {
		add(own)
	}

	saved := settings.OffsitePlan().Bucket
	places.Bucket = bucket.Config(r.Bucket).OrKey(saved)
	if places.Bucket.URL == "" {
		places.Bucket = saved.WithKey(places.Bucket)
	}

	names = slices.Clone(places.Paths)
	if len(names) == 0 {
		names = []string{own}
	}
	if places.Bucket.URL != "" {
		names = append(names, places.Bucket.URL)
	}

	return func(yield func(backup.RepairSource) bool) {
		for source := range places.Sources(ctx) {
			if !yield(source) {
				return
			}
		}
		if settingsErr != nil {
			yield(backup.UnreadableSource("the places in "+filepath.Join(folder, config.FileName), settingsErr))
		}
	}, names
}

// ReadKeys is like [ReadIdentity], but refuses a file without a key. It returns nil for an empty path.
func ReadKeys(path string) ([]byte, error) {
	identities, _, err := readRecoveryFile(path)
	if err == nil && path != "" && len(identities) == 0 {
		err = fmt.Errorf("%s: %w: it is empty", path, backup.ErrKeyFile)
	}
	return identities, err
}

// RepairCommand is like Command for a repair, which asks for the recovery file if it needs it.
func (s Service) RepairCommand(restoreIdentity bool) string {
	command := s.quote(s.Program) + " verify --repair --data " + s.quote(s.Folder)
	if restoreIdentity {
		command += " --restore-identity"
	}
	return s.whileStopped("sudo", command)
}

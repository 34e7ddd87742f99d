package restore

import (
	"cmp"
	"context"
	"os"
	"slices"

	"hearth/app/internal/runas"
	"hearth/internal/bucket"
	"hearth/relay/admin/computer"
	"hearth/relay/backup"
	"hearth/relay/store"
)

// Omitted returns the names of the corrupt streams that the backup lacks. It reads the start of the file if
// its place lists it as incomplete or unrecorded. An unreadable backup omits nothing: its restore fails anyway.
func (s Source) Omitted(ctx context.Context, folder string) (names []string) {
	if !s.record.Unrecorded && len(s.record.Lacking) == 0 {
		return nil
	}

	_ = s.readFile(ctx, folder, s.Request, func(r *backup.Reader) error {
		names = r.Manifest().Lacking
		return nil
	})
	return names
}

// Named reports whether the request has named the backup, instead of leaving the choice to [Locate].
func (s Source) Named() bool { return s.choice.Name == "" }

// Alternative returns the best backup to use instead of the damaged or incomplete backup of s, or nil. That is
// the most complete backup in its places whose file verifies, and the newest of several such backups. It calls
// onSearch, unless that is nil, before it reads any file.
func (s Source) Alternative(ctx context.Context, folder string, onSearch func()) *computer.BackupChoice {
	candidates := s.candidates(ctx, folder)
	if len(candidates) == 0 {
		return nil
	}
	if onSearch != nil {
		onSearch()
	}

	own, err := s.prove(ctx, folder, s.Request)
	lacksStreams := err == nil && len(own.Lacking) > 0
	lacksBlobs := err == nil && !lacksStreams
	omitted := func(stream store.Stream) bool { return slices.Contains(own.Lacking, stream.Name) }

	var best *computer.BackupChoice
	var fewest int
	for _, c := range candidates {
		// The incremental backups of a place share their copies, and so any damage to them.
		sharesDamage := c.samePlace && c.record.Incremental && own.Incremental && s.record.LostBlobs == 0
		if lacksBlobs && (sharesDamage || c.record.LostBlobs > 0) {
			continue
		}
		if best != nil && len(c.record.Lacking) >= fewest {
			break
		}

		contents, err := s.prove(ctx, folder, c.Request)
		if err != nil || lacksStreams && !slices.ContainsFunc(contents.Streams, omitted) {
			continue
		}
		if best == nil || len(contents.Lacking) < fewest {
			c.Entries = contents.Entries()
			best = &c.BackupChoice
			fewest = len(contents.Lacking)
		}
	}
	return best
}

// candidate is a backup that may be an alternative.
type candidate struct {
	computer.BackupChoice
	record    backup.Kept
	samePlace bool
}

// candidates returns the other backups that are not known to be damaged, most promising first.
func (s Source) candidates(ctx context.Context, folder string) (list []candidate) {
	for i, place := range s.places(ctx, folder) {
		for _, k := range slices.Backward(place.choice.Listed) {
			c := candidate{BackupChoice: place.choose(k), record: k, samePlace: i == 0}
			isOwn := c.samePlace && k.Name == s.record.Name
			if !isOwn && !k.Damaged {
				list = append(list, c)
			}
		}
	}

	slices.SortStableFunc(list, func(a, b candidate) int {
		return cmp.Or(
			cmp.Compare(len(a.record.Lacking), len(b.record.Lacking)),
			cmp.Compare(a.record.LostBlobs, b.record.LostBlobs),
			b.Made.Compare(a.Made),
		)
	})
	return list
}

// prove verifies the file and the packs of a backup, but not the blobs beside it.
func (s Source) prove(ctx context.Context, folder string, request computer.RestoreRequest) (c backup.Contents, err error) {
	err = s.readFile(ctx, folder, request, func(r *backup.Reader) (err error) {
		c, err = r.Prove(ctx, nil)
		return err
	})
	return c, err
}

// readFile opens the file of a backup with the recovery file of s, and calls read.
func (s Source) readFile(ctx context.Context, folder string, request computer.RestoreRequest, read func(*backup.Reader) error) error {
	s.Request = request
	job, err := Open(folder, s, nil)
	if err != nil {
		return err
	}
	defer job.Source.Close()

	return runas.Caller(func() error {
		var packs *backup.PackSource
		file := job.Source
		if file != nil {
			packs = backup.PacksBeside(ctx, file.Name(), nil)
		} else {
			download, err := backup.NewDownload(ctx, bucket.Config(job.Bucket), tempRoot(), os.TempDir())
			if err != nil {
				return err
			}
			defer download.Close()
			file = download.File
			packs = download.Packs(ctx)
		}

		r, err := backup.NewReader(file, s.identities)
		if err != nil {
			return err
		}
		r.UsePacks(packs)
		return read(r)
	})
}

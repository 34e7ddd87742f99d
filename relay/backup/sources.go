package backup

import (
	"context"
	"errors"
	"iter"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"hearth/internal/bucket"
	"hearth/relay/protocol"
)

// RepairSource is a backup that a repair may read.
type RepairSource struct {
	Location string    // a path or an address
	Made     time.Time // as its name says; zero if the name has no time
	Guest    bool      // another data folder owns the backup folder

	// Open returns a reader that the caller must close.
	Open func(context.Context) (*Reader, error)
}

// ReportToStopped is like the function [ReportToStopped] for the source's backup.
func (s RepairSource) ReportToStopped(dir string, blobs []protocol.BlobID) error {
	name := filepath.Base(s.Location)
	place := s.Location[:max(0, len(s.Location)-len(name)-1)] // filepath.Dir would spoil an address
	return ReportToStopped(dir, place, name, blobs)
}

// Places says where a repair finds backups. Like a [Search], it ignores the lists of backups.
type Places struct {
	Paths    []string      // of backup folders and files
	Bucket   bucket.Config // ignored without a URL
	TempDirs []string      // for downloads, as in [NewDownload]

	// Identities returns the content of the recovery file, or nil. It is called only for encrypted backups.
	Identities func() []byte

	// WithRights, if set, calls read with the rights to read one of the paths.
	WithRights func(path string, read func() error) error
}

// readPath calls read, through withRights if that is set.
func readPath(withRights func(path string, read func() error) error, path string, read func() error) error {
	if withRights == nil {
		return read()
	}
	return withRights(path, read)
}

// Sources yields the backups on disks, and then the backups in the bucket, each newest first. It
// contacts the bucket only when it gets there. A place that cannot be listed is a source that fails to open.
func (p Places) Sources(ctx context.Context) iter.Seq[RepairSource] {
	return func(yield func(RepairSource) bool) {
		for _, list := range []func(context.Context) []RepairSource{p.onDisks, p.inBucket} {
			for _, s := range list(ctx) {
				if !yield(s) {
					return
				}
			}
		}
	}
}

func (p Places) onDisks(ctx context.Context) []RepairSource {
	var found, failed []RepairSource
	for _, path := range p.Paths {
		w := &watchdog{mgr: &Manager{abandoned: make(map[string]int)}, plan: Plan{Folder: path}}
		var files []string
		err := readPath(p.WithRights, path, func() (err error) {
			files, err = watch(ctx, w, func(context.Context) ([]string, error) { return backupFiles(path) })
			return err
		})
		if err != nil {
			failed = append(failed, UnreadableSource(path, err))
		}

		for _, file := range files {
			found = append(found, newSource(file, func(ctx context.Context) (*Reader, error) { return p.openFile(ctx, path, file) }))
		}
	}

	sortSources(found)
	return append(found, failed...)
}

func newSource(location string, open func(context.Context) (*Reader, error)) RepairSource {
	name := filepath.Base(location)
	stamp, _ := splitName(name)
	made, _ := time.Parse(nameTimeLayout, stamp) // zero without a time
	return RepairSource{Location: location, Made: made, Guest: strings.HasPrefix(name, guestPrefix), Open: open}
}

// openFile opens a file that is in path, or is path.
func (p Places) openFile(ctx context.Context, path, file string) (*Reader, error) {
	r, err := openWithRights(p.WithRights, path, file, nil)
	if _, encrypted := errors.AsType[*DecryptError](err); encrypted {
		r, err = openWithRights(p.WithRights, path, file, p.Identities())
	}
	if err != nil {
		return nil, err
	}

	r.packs = PacksBeside(ctx, file, func(read func() error) error { return readPath(p.WithRights, path, read) })
	r.UsePacks(r.packs)
	return r, nil
}

func openWithRights(withRights func(string, func() error) error, path, file string, identities []byte) (r *Reader, err error) {
	err = readPath(withRights, path, func() error {
		r, err = Open(file, identities)
		return err
	})
	return r, err
}

func (p Places) inBucket(ctx context.Context) (found []RepairSource) {
	if p.Bucket.URL == "" {
		return nil
	}

	urls, err := backupURLs(ctx, p.Bucket)
	if err != nil {
		return []RepairSource{UnreadableSource(p.Bucket.URL, err)}
	}

	for _, url := range urls {
		found = append(found, newSource(url, func(ctx context.Context) (*Reader, error) { return p.download(ctx, url) }))
	}
	sortSources(found)
	return found
}

// backupURLs is like backupFiles for a bucket.
func backupURLs(ctx context.Context, c bucket.Config) (urls []string, err error) {
	if HasBackupSuffix(c.URL) {
		return []string{c.URL}, nil
	}

	client, err := bucket.Open(c, bucket.Owner{})
	if err != nil {
		return nil, err
	}
	defer client.Close()

	sizes, err := client.List(ctx, "", false)
	if err != nil {
		return nil, err
	}

	for name := range sizes {
		if HasBackupSuffix(name) {
			urls = append(urls, client.String()+"/"+name)
		}
	}
	if len(urls) == 0 {
		return nil, errors.New("it has no backups: check the prefix")
	}
	return urls, nil
}

func (p Places) download(ctx context.Context, url string) (*Reader, error) {
	var identities []byte
	if strings.HasSuffix(url, encryptedSuffix) {
		identities = p.Identities()
		if len(identities) == 0 {
			return nil, &DecryptError{Path: url}
		}
	}

	c := p.Bucket
	c.URL = url
	d, err := NewDownload(ctx, c, p.TempDirs...)
	if err != nil {
		return nil, err
	}

	r, err := NewReader(d.File, identities)
	if err != nil {
		d.Explain(ctx, err)
		d.Close()
		return nil, err
	}
	r.download = d
	r.packs = d.Packs(ctx)
	r.UsePacks(r.packs)
	return r, nil
}

// UnreadableSource returns a source that fails with err, so that a repair reports it.
func UnreadableSource(location string, err error) RepairSource {
	return RepairSource{Location: location, Open: func(context.Context) (*Reader, error) { return nil, err }}
}

// sortSources sorts by the times in the names, newest first. Files without such a name are last.
func sortSources(sources []RepairSource) {
	slices.SortStableFunc(sources, func(a, b RepairSource) int {
		return compareNames(filepath.Base(b.Location), filepath.Base(a.Location))
	})
}

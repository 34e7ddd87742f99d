package restore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/dustin/go-humanize/english"

	"hearth/app/internal/runas"
	"hearth/internal/base/cause"
	"hearth/internal/base/escape"
	"hearth/internal/bucket"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/backup"
	"hearth/relay/backup/recovery"
	"hearth/relay/maintenance"
)

// folderTimeout is how long a backup folder that a recovery file names may take to answer. A NAS
// needs some of that to wake its disks, and a share that hangs never answers.
const folderTimeout = time.Minute

// Source is the backup that a request stands for.
type Source struct {
	Request computer.RestoreRequest // names that backup

	// Unreachable has a sentence for each other place of the recovery file that could not be read.
	Unreachable []string
	LacksKey    bool // that place is a bucket whose key is missing

	// Damaged lists the newer backups that were passed over, because they are known to be damaged.
	Damaged []string

	// Mismatches has a sentence for each difference between a place's files and its list.
	Mismatches []string

	// Moved has a sentence for each place whose note says that later backups go elsewhere.
	Moved []string

	// Guests has a sentence for each newer backup that was made without a takeover.
	Guests []string

	// Other is the newest backup in the recovery file's other place, or nil.
	Other *Source

	outdated   bool          // the request names no place, and a place of the recovery file has moved
	record     backup.Kept   // zero if the place does not list the backup
	choice     backup.Choice // zero if the request has named the backup
	identities []byte        // the content of the recovery file
}

// Location returns the path or URL of the backup.
func (s Source) Location() string { return cmp.Or(s.Request.Bucket.URL, s.Request.File) }

// Made returns when a backup that the request has not named was created.
func (s Source) Made() time.Time { return s.choice.Made }

// Notes returns a sentence for each reason why a newer backup may exist.
func (s Source) Notes() []string {
	notes := slices.Concat(s.Guests, s.Moved, s.Unreachable, s.Mismatches)
	for _, name := range s.Damaged {
		notes = append(notes, fmt.Sprintf("the newer backup %s is damaged: its file has changed", name))
	}
	return notes
}

// CheckPlace fails if Hearth has chosen s from the places of a recovery file, and the backups have
// left one of them. Only the owner can tell whether that note is true, and must name a place.
func (s Source) CheckPlace() error {
	if !s.outdated {
		return nil
	}

	err := errors.New("the recovery file seems outdated: " + strings.Join(s.Notes(), "; "))
	return cause.WithHint(err, "choose the backup folder or the bucket yourself")
}

// Locate finds the backup of a request: the one that it names, the newest in its folder or bucket,
// or else the newest in the places that its recovery file names. The data folder may supply the
// bucket's key. Only Locate reads the recovery file, which may be a pipe.
func Locate(ctx context.Context, folder string, r computer.RestoreRequest) (Source, error) {
	identities, places, err := readRecoveryFile(r.RecoveryFile)
	if err != nil {
		return Source{}, err
	}

	s, err := locate(ctx, folder, r, places)
	if err == nil && s.choice.Name == "" {
		place := s.place(ctx, folder)
		s.record = findRecord(place.choice, filepath.Base(s.Location()))
		s.Moved = place.Moved
		s.Guests = describeGuests(filepath.Dir(s.Location()), place.choice.Guests, filepath.Base(s.Location()))
	}

	s.identities = identities
	if !cause.Has[*computer.ChoiceError](err) {
		err = offerDatabases(err, s)
	}
	return s, err
}

func locate(ctx context.Context, folder string, r computer.RestoreRequest, places recovery.Places) (Source, error) {
	switch {
	case r.Bucket.URL != "":
		r.Bucket = completeBucket(r.Bucket, places)
		if backup.HasBackupSuffix(r.Bucket.URL) {
			return Source{Request: r}, nil
		}
		return newestInBucket(ctx, folder, r)
	case r.File != "":
		return locateInPath(ctx, r)
	case r.RecoveryFile == "":
		return Source{}, errors.New("choose a backup, a backup folder, a bucket or a recovery file")
	case places.Folder == "" && places.Bucket == "":
		return Source{}, fmt.Errorf("%s does not say where the backups are: name the backup folder or the bucket too", r.RecoveryFile)
	}
	return locateInPlaces(ctx, folder, r, places)
}

func readRecoveryFile(path string) ([]byte, recovery.Places, error) {
	if path == "" {
		return nil, recovery.Places{}, nil
	}

	data, err := ReadIdentity(path)
	if err != nil || len(data) == 0 { // only an encrypted backup needs a key
		return nil, recovery.Places{}, err
	}

	file, err := recovery.Parse(data)
	if err != nil {
		return nil, recovery.Places{}, fmt.Errorf("%s: %w: %w", path, backup.ErrKeyFile, err)
	}
	return data, file.Places, nil
}

// completeBucket adds the endpoint and region of the recovery file, if that names the same bucket.
func completeBucket(b admin.Bucket, p recovery.Places) admin.Bucket {
	name := func(url string) string {
		name, _, _ := strings.Cut(strings.TrimPrefix(strings.TrimSpace(url), "s3://"), "/")
		return name
	}

	if name(b.URL) == name(p.Bucket) && (b.Endpoint == "" || b.Endpoint == p.Endpoint) {
		b.Endpoint = p.Endpoint
		b.Region = cmp.Or(b.Region, p.Region)
	}
	return b
}

func locateInPath(ctx context.Context, r computer.RestoreRequest) (Source, error) {
	return asCaller(ctx, func() (Source, error) {
		_, isAside := maintenance.AsideTime(r.File)
		if info, err := os.Stat(r.File); err != nil || !info.IsDir() || isAside {
			return Source{Request: r}, nil //nolint:nilerr // opening it reports the error
		}
		return newestInFolder(r)
	})
}

func locateInPlaces(ctx context.Context, folder string, r computer.RestoreRequest, p recovery.Places) (Source, error) {
	var found, all []Source
	var failures []error
	add := func(s Source, err error) {
		all = append(all, s)
		if err == nil {
			found = append(found, s)
		} else {
			failures = append(failures, err)
		}
	}

	if p.Folder != "" {
		s, err := newestInNamedFolder(ctx, computer.RestoreRequest{File: p.Folder, RecoveryFile: r.RecoveryFile})
		add(s, err)
	}
	if p.Bucket != "" {
		r.Bucket.URL = p.Bucket
		r.Bucket = completeBucket(r.Bucket, p)
		s, err := newestInBucket(ctx, folder, r)
		add(s, err)
	}

	failure := errors.Join(failures...)
	switch {
	case ctx.Err() != nil:
		return Source{}, ctx.Err()
	case errors.Is(failure, backup.ErrSeveralDatabases): // the other place may have only the wrong one
		return Source{}, offerDatabases(failure, all...)
	case len(found) == 0 && len(failures) == 1:
		return Source{}, failure
	case len(found) == 0:
		return Source{}, fmt.Errorf("no backup is reachable in the places that %s names:\n%w", r.RecoveryFile, failure)
	}

	s := found[0]
	if len(found) == 2 {
		var err error
		if s, err = newer(s, found[1]); err != nil {
			return Source{}, err
		}
	}

	s.outdated = slices.ContainsFunc(all, func(place Source) bool { return len(place.Moved) > 0 })
	for _, err := range failures {
		s.Unreachable = append(s.Unreachable, cause.Text(err))
		s.LacksKey = errors.Is(err, computer.ErrNoBucketKey)
	}
	return s, nil
}

// newer returns the later of two backups, unless it may be of a database that has started empty.
func newer(a, b Source) (Source, error) {
	if cmp.Or(b.choice.Made.Compare(a.choice.Made), cmp.Compare(b.choice.Entries, a.choice.Entries)) > 0 {
		a, b = b, a
	}

	known := !a.record.Unrecorded && !b.record.Unrecorded
	if known && a.choice.Timeline != b.choice.Timeline && a.choice.Entries < b.choice.Entries {
		describe := func(s Source) string {
			return fmt.Sprintf("%s (%s, %d entries)", s.Location(), s.choice.Made.Local().Format(time.DateTime), s.choice.Entries)
		}
		err := fmt.Errorf("%w; name one of these: %s, %s", backup.ErrSeveralDatabases, describe(a), describe(b))
		return Source{}, offerDatabases(err, a, b)
	}

	if a.record.Damaged && !b.record.Damaged {
		a, b = b, a
		a.Damaged = append(a.Damaged, b.record.Name)
	}

	a.Damaged = append(a.Damaged, b.Damaged...)
	a.Mismatches = append(a.Mismatches, b.Mismatches...)
	a.Moved = append(a.Moved, b.Moved...)
	a.Guests = append(a.Guests, b.Guests...)
	a.Other = &b
	return a, nil
}

// newestInNamedFolder is like newestInFolder for a path that may be of another computer.
func newestInNamedFolder(ctx context.Context, r computer.RestoreRequest) (Source, error) {
	missing := fmt.Errorf("%s does not exist on this computer", r.File)
	if !filepath.IsAbs(r.File) {
		return Source{}, missing
	}

	ctx, cancel := context.WithTimeout(ctx, folderTimeout)
	defer cancel()

	s, err := asCaller(ctx, func() (Source, error) { return newestInFolder(r) })
	switch {
	case errors.Is(err, fs.ErrNotExist):
		err = missing
	case errors.Is(err, context.DeadlineExceeded):
		err = fmt.Errorf("%s does not answer", r.File)
	}
	return s, err
}

func newestInFolder(r computer.RestoreRequest) (Source, error) {
	place := r.File
	choice, err := backup.ChooseInFolder(place)
	r.File = filepath.Join(place, choice.Name)
	return newSource(r, place, choice, err)
}

func newestInBucket(ctx context.Context, folder string, r computer.RestoreRequest) (Source, error) {
	c, err := withKey(folder, r.Bucket)
	if err != nil {
		return Source{}, err
	}

	choice, err := backup.ChooseInBucket(bucket.Patient(ctx), c)
	r.Bucket.URL = choice.Place + "/" + choice.Name
	return newSource(r, c.URL, choice, err)
}

// newSource converts the result of a choice in a place. The address in the place's note becomes
// text here, and never a request: a forged one would receive the bucket's credentials.
func newSource(r computer.RestoreRequest, place string, choice backup.Choice, err error) (Source, error) {
	s := Source{Request: r, Damaged: choice.Damaged, choice: choice}
	s.record = findRecord(choice, choice.Name)
	s.Mismatches = describeUnrecorded(place, choice)
	if choice.Missing != "" {
		s.Mismatches = append(s.Mismatches, "the list of backups in "+place+" ends with "+choice.Missing+", but that file is not there")
	}

	s.Guests = describeGuests(place, choice.Guests, "")
	if err != nil && len(s.Guests) > 0 {
		err = fmt.Errorf("%w; %s", err, strings.Join(s.Guests, "; "))
	}

	if choice.MovedTo == "" {
		return s, err
	}

	note := "a note in " + place + " says that later backups are in “" + escape.TerminalLine(choice.MovedTo) + "”; restore from that place only if you set it up"
	s.Moved = []string{note}
	if err != nil {
		err = fmt.Errorf("%w; %s", err, note)
	}
	return s, err
}

// findRecord returns what a place lists about a backup, or a zero value.
func findRecord(c backup.Choice, name string) backup.Kept {
	for _, k := range c.Listed {
		if k.Name == name {
			return k
		}
	}
	return backup.Kept{}
}

// describeUnrecorded returns a sentence about the unrecorded backups in a place, if it has any. Even
// an earlier file may hold later data, if the relay has lost its database since.
func describeUnrecorded(place string, c backup.Choice) []string {
	if c.ListDamaged {
		return []string{"the list of backups in " + place + " is damaged or missing, so Hearth goes by the dates in the files' names"}
	}

	files := slices.DeleteFunc(slices.Clone(c.Listed), func(k backup.Kept) bool { return !k.Unrecorded })
	if len(files) == 0 {
		return nil
	}

	names := files[len(files)-1].Name
	if len(files) > 1 {
		names += " and " + english.Plural(len(files)-1, "earlier file", "")
	}
	return []string{"the list of backups in " + place + " does not record " + names + ", whose content is therefore unknown"}
}

// describeGuests returns a sentence for each of the guests' backups in dir, except the chosen backup.
func describeGuests(dir string, names []string, chosen string) (notes []string) {
	for _, name := range names {
		if name != chosen {
			file := escape.TerminalLine(filepath.Join(dir, name))
			notes = append(notes, "a moved or copied relay made "+file+" without a takeover; if that was the relay in use, restore from that file")
		}
	}
	return notes
}

// asCaller calls find with the rights of the user who ran the command. It does not wait for find
// once ctx has ended, because nothing interrupts a share that hangs.
func asCaller(ctx context.Context, find func() (Source, error)) (s Source, err error) {
	type result struct {
		source Source
		err    error
	}

	err = runas.Caller(func() error {
		done := make(chan result, 1)
		go func() {
			source, err := find()
			done <- result{source, err}
		}()

		select {
		case r := <-done:
			s = r.source
			return r.err
		case <-ctx.Done():
			return ctx.Err()
		}
	})
	return s, err
}

// withKey completes b with the key in the data folder, unless that is for another server, or else
// with the one in the environment. A key that was stored without a bucket is for any server.
func withKey(folder string, b admin.Bucket) (bucket.Config, error) {
	c, err := bucket.Config(b).OrEnvironment().Clean()
	if err != nil || bucket.Config(b).HasKey() {
		return c, err
	}

	saved := bucket.Config(SavedBucket(folder))
	server, _ := saved.OrEnvironment().Clean() // it fails without a bucket
	switch {
	case saved.HasKey() && (saved.URL == "" || server.Endpoint == c.Endpoint):
		return bucket.Config(b).WithKey(saved).OrEnvironment().Clean()
	case c.HasKey():
		return c, nil
	case saved.HasKey():
		return c, fmt.Errorf("%s: %w: the stored bucket key is for another endpoint", c.URL, computer.ErrNoBucketKey)
	}
	return c, fmt.Errorf("%s: %w", c.URL, computer.ErrNoBucketKey)
}

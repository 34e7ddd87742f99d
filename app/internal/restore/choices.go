package restore

import (
	"context"
	"errors"
	"path"
	"path/filepath"
	"slices"
	"time"

	"hearth/relay/admin/computer"
	"hearth/relay/backup"
	"hearth/relay/backup/recovery"
)

// listTimeout limits the search for a backup's neighbors, which only adds advice.
const listTimeout = 20 * time.Second

// Newer describes the later backups in the place of a restored or previewed one. omitted lists the
// backup's settings that do not apply. The result is zero if the place's list is unreadable.
func (s Source) Newer(ctx context.Context, folder string, omitted []string) computer.NewerBackups {
	listed := s.place(ctx, folder).choice.Listed
	at := slices.IndexFunc(listed, func(k backup.Kept) bool { return k.Name == filepath.Base(s.Location()) })
	if at < 0 || at == len(listed)-1 {
		return computer.NewerBackups{}
	}

	own := listed[at]
	newest := listed[len(listed)-1]
	keyChanged := own.Encrypted && newest.Recipient != "" && newest.Recipient != own.Recipient
	if own.Recipient == "" { // earlier versions record none
		keyChanged = keyChanged && !s.hasKey(newest.Recipient)
	}

	damaged := slices.DeleteFunc(slices.Clone(listed[at+1:]), func(k backup.Kept) bool { return !k.Damaged })
	return computer.NewerBackups{
		Damaged: len(damaged),
		Count:   len(listed) - 1 - at,
		Newest:  newest.Made,
		OldKey:  keyChanged && !slices.Contains(omitted, "backup_recipient"),
	}
}

// WithList returns s with the list of backups in its place, so that other methods do not read it again.
func (s Source) WithList(ctx context.Context, folder string) Source {
	listed := s.place(ctx, folder).choice
	s.choice.Place = listed.Place
	s.choice.Listed = append([]backup.Kept{}, listed.Listed...) // not nil, even if it is unreadable
	return s
}

// Choices returns the backups that [Locate] or [Source.WithList] has listed, newest first.
func (s Source) Choices() (choices []computer.BackupChoice) {
	for _, k := range slices.Backward(s.choice.Listed) {
		choices = append(choices, s.choose(k))
	}
	return choices
}

// NewestOpenable returns the newest backup in the places of s that the recovery file opens, if err
// means that it does not open the backup of s.
func (s Source) NewestOpenable(ctx context.Context, folder string, err error) (newest computer.BackupChoice, found bool) {
	if _, locked := errors.AsType[*backup.DecryptError](err); !locked {
		return newest, false
	}

	for _, place := range s.places(ctx, folder) {
		for _, k := range place.choice.Listed {
			if s.hasKey(k.Recipient) && !k.Damaged && !k.Made.Before(newest.Made) {
				newest = place.choose(k)
				found = true
			}
		}
	}
	return newest, found
}

// hasKey reports whether the recovery file has the secret key of publicKey.
func (s Source) hasKey(publicKey string) bool {
	file, err := recovery.Parse(s.identities)
	return err == nil && file.Has(publicKey)
}

// places is like place, and adds the recovery file's other place.
func (s Source) places(ctx context.Context, folder string) []Source {
	places := []Source{s.place(ctx, folder)}
	if s.Other != nil {
		places = append(places, *s.Other)
	}
	return places
}

// place returns a source with the list of backups in the folder or bucket of s, if it has one.
func (s Source) place(ctx context.Context, folder string) Source {
	if s.choice.Listed != nil {
		return s
	}

	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()

	r := s.Request
	if r.Bucket.URL != "" {
		r.Bucket.URL, _ = path.Split(r.Bucket.URL)
		s, _ = newestInBucket(ctx, folder, r) // it lists several databases too
	} else {
		r.File = filepath.Dir(r.File)
		s, _ = locateInPath(ctx, r)
	}
	return s
}

// choose returns the choice of a backup in the place of s.
func (s Source) choose(k backup.Kept) computer.BackupChoice {
	r := s.Request
	if r.Bucket.URL != "" {
		r.Bucket.URL = s.choice.Place + "/" + k.Name
	} else {
		r.File = filepath.Join(s.choice.Place, k.Name)
	}
	return computer.BackupChoice{Request: r, Made: k.Made, Entries: k.Entries, Flaw: describeFlaw(k)}
}

// describeFlaw returns [computer.BackupChoice.Flaw].
func describeFlaw(k backup.Kept) string {
	switch {
	case k.Damaged:
		return "damaged"
	case len(k.Lacking) > 0:
		return "incomplete: omits corrupt data"
	case k.LostBlobs > 0:
		return "incomplete: lacks some files"
	case k.Unrecorded:
		return "unrecorded"
	}
	return ""
}

// PassedOver returns the newest backup in s.Damaged, if there is one.
func (s Source) PassedOver() (c computer.BackupChoice, found bool) {
	switch {
	case len(s.choice.Damaged) > 0:
		return s.choose(backup.Kept{Name: s.choice.Damaged[len(s.choice.Damaged)-1]}), true
	case len(s.Damaged) > 0 && s.Other != nil:
		return s.Other.PassedOver()
	}
	return c, false
}

// offerDatabases adds the newest backup of each database in the places to err, if that is
// [backup.ErrSeveralDatabases].
func offerDatabases(err error, places ...Source) error {
	if !errors.Is(err, backup.ErrSeveralDatabases) {
		return err
	}

	offer := &computer.ChoiceError{Err: err}
	for _, place := range places {
		for _, k := range place.choice.Latest {
			offer.Choices = append(offer.Choices, place.choose(k))
		}
	}
	return offer
}

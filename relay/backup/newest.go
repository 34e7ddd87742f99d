package backup

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"hearth/internal/bucket"
)

// ErrSeveralDatabases means that a restore needs the name of a backup.
var ErrSeveralDatabases = errors.New("the backups are of several databases, as after a loss or a restore")

// Choice is the backup that a backup folder or a bucket stands for: the newest that is not known to
// be damaged. An unrecorded or a damaged backup is the choice only if there is no better backup.
type Choice struct {
	Place   string // the folder, or the address of the prefix
	Name    string
	Made    time.Time
	Entries uint64

	// Timeline differs between databases, and changes with a restore.
	Timeline string

	// Damaged lists the newer backups whose files are known to have changed since they were written.
	Damaged []string

	// Missing names the newest backup in the list if its file is gone, as in an interrupted copy of the place.
	Missing string

	// ListDamaged means that the list of backups is corrupt, missing or unreadable. All backups are then unrecorded.
	ListDamaged bool

	// Guests names the newest backup of each guest, unless it is older than the choice; see [Kept.Guest].
	// It is never the choice, because it may be of a trial copy. Guests is also set with an error.
	Guests []string

	// Listed has the place's backups, also the damaged and unrecorded ones, oldest first. Latest has those to
	// choose from: this one, or the newest of each database. They and Place are also set with [ErrSeveralDatabases].
	Listed, Latest []Kept

	// MovedTo is where a note in the place says that later backups go, or "". It is also set with an
	// error. Anyone who can write to the place can forge it: show it as text, and never access it.
	MovedTo string
}

// ChooseInFolder returns the newest backup in a backup folder, or in a copy of a bucket's prefix.
// It changes nothing. If there is no single choice, the error lists the backups.
func ChooseInFolder(dir string) (Choice, error) {
	sizes, err := fileSizes(dir, os.Stat)
	if err != nil {
		return Choice{}, err
	}

	markers := markerNames(sizes)
	if _, found := sizes[markerName]; found { // a relay has used the folder since it was copied
		markers = []string{markerName}
	}

	read := func(name string) ([]byte, error) { return readLimited(filepath.Join(dir, name), maxMarkerSize) }
	choice, err := choose(dir, sizes, markers, read)
	choice.MovedTo = readMoved(sizes, read)
	choice.Guests = newerGuests(sizes, choice.Latest)
	return choice, err
}

// Newest returns the path of the newest intact backup that the owner of a folder has made there. It is
// empty if there is none, or if the backups are of several databases.
func Newest(dir string) string {
	c, err := ChooseInFolder(dir)
	if err != nil || c.Latest[0].Damaged || c.Latest[0].Unrecorded {
		return ""
	}
	return filepath.Join(dir, c.Name)
}

// newerGuests returns the newest backup of each guest among files, unless one of latest is newer.
func newerGuests(files map[string]int64, latest []Kept) []string {
	var since string
	for _, k := range latest {
		since = max(since, k.Made.UTC().Format(nameTimeLayout))
	}

	newest := make(map[string]string)
	for name := range files {
		guest, rest, _ := strings.Cut(name, namePrefix)
		isGuest := strings.HasPrefix(guest, guestPrefix) && isBackupName(namePrefix+rest)
		if isGuest && rest >= since && compareNames(name, newest[guest]) > 0 {
			newest[guest] = name
		}
	}
	return slices.Sorted(maps.Values(newest))
}

// ChooseInBucket is like [ChooseInFolder] for the prefix of a bucket. If that has no backups, it
// looks for the one prefix below it that has.
func ChooseInBucket(ctx context.Context, c bucket.Config) (Choice, error) {
	client, err := bucket.Open(c, bucket.Owner{})
	if err != nil {
		return Choice{}, err
	}
	defer client.Close()

	sizes, err := client.List(ctx, "", false)
	if err != nil {
		return Choice{}, err
	}

	read := func(name string) ([]byte, error) { return client.Read(ctx, name, maxMarkerSize) }
	movedTo := readMoved(sizes, read)

	if !hasBackups(sizes) {
		if c.URL, err = findPrefix(ctx, client); err != nil {
			return Choice{MovedTo: movedTo}, err
		}
		return ChooseInBucket(ctx, c)
	}

	choice, err := choose(client.String(), sizes, markerNames(sizes), read)
	choice.MovedTo = movedTo
	return choice, err
}

// choose selects among the files of a place by the last of its markers.
func choose(place string, sizes map[string]int64, markers []string, read func(name string) ([]byte, error)) (Choice, error) {
	var data []byte
	if len(markers) > 0 {
		var err error
		data, err = read(markers[len(markers)-1])
		if err != nil && !errors.Is(err, syscall.EIO) { // a bad sector must not hide the backups
			return Choice{}, err
		}
	}

	m := decodeMarker(data)
	last := m.lastOwn().Name
	m.reconcile(sizes)
	c := Choice{Place: place, Listed: m.listed(), ListDamaged: m.damaged}
	if isBackupName(last) && !m.lists(last) {
		c.Missing = last
	}

	whole := m.filter(func(e entry) bool { return e.growth == 0 })
	name, err := whole.newest()
	if err != nil {
		c.Latest = whole.latest()
		return c, fmt.Errorf("%s: %w", place, err)
	}

	chosen := m.own().last()
	switch {
	case name != "":
		chosen = m.lastOwn()
	case len(m.unrecorded) > 0:
		chosen = entry{Kept: m.unrecorded[len(m.unrecorded)-1]}
	case chosen.Name == "":
		return Choice{}, needsName(place, sizes, "no backup matches the list of backups")
	}

	c.Name = chosen.Name
	c.Made = chosen.Made
	c.Entries = chosen.Entries
	c.Timeline = chosen.Timeline
	c.Latest = []Kept{chosen.Kept}

	at := slices.IndexFunc(c.Listed, func(k Kept) bool { return k.Name == c.Name })
	for _, k := range c.Listed[at+1:] {
		if k.Damaged {
			c.Damaged = append(c.Damaged, k.Name)
		}
	}
	return c, nil
}

// listed returns [Choice.Listed]. The entries keep their order, because the clock may have been set back.
func (m marker) listed() (list []Kept) {
	unrecorded := m.unrecorded
	for _, e := range m.Backups {
		for len(unrecorded) > 0 && compareNames(unrecorded[0].Name, e.Name) < 0 {
			list = append(list, unrecorded[0])
			unrecorded = unrecorded[1:]
		}
		if !e.Other || !e.Empty {
			list = append(list, e.Kept)
		}
	}
	return append(list, unrecorded...)
}

// needsName returns an error that lists the last backups of a place.
func needsName(place string, sizes map[string]int64, cause string) error {
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(sizes)), func(name string) bool { return !HasBackupSuffix(name) })
	if len(names) == 0 && bucket.IsURL(place) {
		return fmt.Errorf("%s has no backups: check the prefix", place)
	}
	if len(names) == 0 {
		return fmt.Errorf("%s has no backups: check the path, and that its disk is mounted", place)
	}

	// A guest's backup may be of a trial copy, so it displaces no other name.
	slices.SortStableFunc(names, compareNames)
	isGuest := func(name string) bool { return strings.HasPrefix(name, guestPrefix) }
	guests := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !isGuest(name) })
	names = slices.Concat(guests, slices.DeleteFunc(names, isGuest))

	return fmt.Errorf("%s; add one of these names to %s: %s", cause, place, strings.Join(names[max(0, len(names)-maxNamed):], ", "))
}

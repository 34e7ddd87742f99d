package backup

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"hearth/internal/bucket"
)

// ErrSeveralDatabases means that a restore needs the name of a backup.
var ErrSeveralDatabases = errors.New("the backups are of several databases, as after a loss or a restore")

// Choice is the backup that a backup folder or a bucket stands for: its newest.
type Choice struct {
	Place   string // the folder, or the address of the prefix
	Name    string
	Made    time.Time
	Entries uint64

	// Timeline differs between databases, and changes with a restore.
	Timeline string

	// Damaged lists the newer backups whose files no longer have the size that they were written with.
	Damaged []string

	// Guests names the newest backup of each guest, unless it is older than the choice; see [Kept.Guest].
	// It is never the choice, because it may be of a trial copy. Guests is also set with an error.
	Guests []string

	// Listed has the place's backups, oldest first. Latest has those to choose from: this one, or
	// the newest of each database. They and Place are also set with [ErrSeveralDatabases].
	Listed, Latest []Kept

	// MovedTo is where a note in the place says that later backups go, or "". It is also set with an
	// error. Anyone who can write to the place can forge it: show it as text, and never access it.
	MovedTo string
}

// ChooseInFolder returns the newest backup in a backup folder, or in a copy of a bucket's prefix.
// It changes nothing. If there is no single choice, the error lists the backups.
func ChooseInFolder(dir string) (Choice, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return Choice{}, err
	}

	sizes := make(map[string]int64)
	for _, e := range entries {
		if info, err := os.Stat(filepath.Join(dir, e.Name())); err == nil && info.Mode().IsRegular() {
			sizes[e.Name()] = info.Size()
		}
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

// newerGuests returns the newest backup of each guest among files, unless one of latest is newer.
func newerGuests(files map[string]int64, latest []Kept) []string {
	var since string
	for _, k := range latest {
		since = max(since, k.Made.UTC().Format(nameTimeLayout))
	}

	// Without their suffixes, the names of one guest sort by time.
	stem := func(name string) string {
		return strings.TrimSuffix(strings.TrimSuffix(name, encryptedSuffix), nameSuffix)
	}

	newest := make(map[string]string)
	for name := range files {
		guest, rest, _ := strings.Cut(name, namePrefix)
		isGuest := strings.HasPrefix(guest, guestPrefix) && isBackupName(namePrefix+rest)
		if isGuest && rest >= since && stem(name) > stem(newest[guest]) {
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

	if !slices.ContainsFunc(slices.Collect(maps.Keys(sizes)), isBackupName) {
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
	if len(markers) == 0 {
		return Choice{}, needsName(place, sizes, "the list of backups is missing")
	}

	data, err := read(markers[len(markers)-1])
	if err != nil {
		return Choice{}, err
	}

	var all marker
	if json.Unmarshal(data, &all) != nil {
		return Choice{}, needsName(place, sizes, "the list of backups is corrupt")
	}
	all.Backups = slices.DeleteFunc(all.Backups, func(e entry) bool {
		_, exists := sizes[e.Name]
		return !exists || !isBackupName(e.Name)
	})

	var whole marker
	whole.Backups = slices.DeleteFunc(slices.Clone(all.Backups), func(e entry) bool { return sizes[e.Name] != e.Bytes })
	var listed []Kept
	for _, e := range whole.Backups {
		if !e.Other || !e.Empty {
			listed = append(listed, e.Kept)
		}
	}

	name, err := whole.newest()
	if err != nil {
		return Choice{Place: place, Listed: listed, Latest: whole.latest()}, fmt.Errorf("%s: %w", place, err)
	}
	if name == "" {
		return Choice{}, needsName(place, sizes, "no backup matches the list of backups")
	}

	at := slices.IndexFunc(all.Backups, func(e entry) bool { return e.Name == name })
	chosen := all.Backups[at]
	c := Choice{Place: place, Name: name, Made: chosen.Made, Entries: chosen.Entries, Timeline: chosen.Timeline}
	c.Listed = listed
	c.Latest = []Kept{chosen.Kept}
	for _, e := range all.Backups[at+1:] {
		if !whole.lists(e.Name) {
			c.Damaged = append(c.Damaged, e.Name)
		}
	}
	return c, nil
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
	return fmt.Errorf("%s; add one of these names to %s: %s", cause, place, strings.Join(names[max(0, len(names)-maxNamed):], ", "))
}

// HasBackupSuffix reports whether a path or an address ends like the name of a backup.
func HasBackupSuffix(name string) bool {
	return strings.HasSuffix(strings.TrimSuffix(name, encryptedSuffix), nameSuffix)
}

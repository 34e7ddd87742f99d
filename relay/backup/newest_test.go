package backup

import (
	"slices"
	"testing"
	"time"
)

func TestNewerGuests(t *testing.T) {
	files := map[string]int64{
		"hearth-20260305T000000Z.backup":              1,
		"copy-a-hearth-20260301T000000Z.backup":       1,
		"copy-b-hearth-20260303T000000Z.backup":       1,
		"copy-b-hearth-20260304T000000Z.backup.age":   1,
		"copy-b-hearth-20260304T000000Z-2.backup.age": 1,
		"copy-b-hearth-20260305T000000Z.backup.blobs": 1,
		"copy-c-hearth-20260302T000000Z.backup":       1,
	}
	got := newerGuests(files, []Kept{{Made: time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC)}})
	want := []string{"copy-b-hearth-20260304T000000Z-2.backup.age", "copy-c-hearth-20260302T000000Z.backup"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

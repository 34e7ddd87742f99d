package backup

import (
	"bytes"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"testing"
	"time"
)

const sampleName = "hearth-20260305T000000Z.backup"

func sampleMarker(t testing.TB) []byte {
	t.Helper()
	k := Kept{Name: sampleName, Made: time.Date(2026, 3, 5, 0, 0, 0, 0, time.UTC), Bytes: 9, Lacking: []Lacking{{Name: "<é>"}}}
	data, err := marker{Relay: "6e6f", Backups: []entry{{Kept: k, SHA256: "ab12", Timeline: "cd34"}}}.encode("note")
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// Postdate moves the backup times in a marker file one year ahead.
func Postdate(data []byte) []byte {
	m := decodeMarker(data)
	for i, e := range m.Backups {
		m.Backups[i].Made = e.Made.AddDate(1, 0, 0)
	}
	data, _ = m.encode(m.Note)
	return data
}

func TestEveryFlipInMarkerIsNoticed(t *testing.T) {
	data := sampleMarker(t)
	want := decodeMarker(bytes.ReplaceAll(data, []byte("\n"), []byte("\r\n")))
	if want.damaged {
		t.Fatal("other line endings count as damage")
	}

	for bit := range 8 * len(data) {
		flipped := slices.Clone(data)
		flipped[bit/8] ^= 1 << (bit % 8)
		if got := decodeMarker(flipped); !got.damaged && !reflect.DeepEqual(got, want) {
			t.Fatalf("bit %d: got %+v", bit, got)
		}
	}
}

// Whatever a marker says, a choice is a file that exists.
func FuzzMarker(f *testing.F) {
	f.Add(sampleMarker(f))
	f.Add([]byte(`{"backups":[{"name":"` + sampleName + `","bytes":9,"other":true,"empty":true},{"name":"../x"}]}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		c, err := choose("place", map[string]int64{sampleName: 9}, []string{markerName}, func(string) ([]byte, error) { return data, nil })
		if err == nil && c.Name != sampleName {
			t.Errorf("choice = %q", c.Name)
		}
	})
}

func TestTurnsCoverAllFilesAtBoundedCost(t *testing.T) {
	const turns = 600
	for _, size := range []int64{1, scrubBytes / 3, 5 * scrubBytes} {
		var entries []entry
		for i := range 50 {
			entries = append(entries, entry{Name: fmt.Sprint(i), Bytes: size})
		}

		for metered, limit := range map[bool]int64{false: max(size, scrubBytes), true: scrubBytes} {
			seen := make(map[string]bool)
			var files int64
			for turn := range uint64(turns) {
				for _, e := range takeTurn(entries, turn, metered, false) {
					seen[e.Name] = true
					files++
				}
			}
			if len(seen) != len(entries) || files > turns*scrubFiles || files*size > turns*limit {
				t.Errorf("size %d, metered %v: %d reads of %d files", size, metered, files, len(seen))
			}
		}
	}
}

func TestLargeFilesAreCheckedBeforeTheyExpire(t *testing.T) {
	for keep := 2; keep <= 7; keep++ {
		plan := Plan{Folder: "nas", Keep: keep}
		mgr := NewManager(Maker{}, plan, nil, nil)
		r := &run{plan: plan, dest: folder{}}
		checked := make(map[string]bool)

		var m marker
		for i := range 40 {
			k := Kept{Name: fmt.Sprint(i), Made: time.Unix(0, 0).AddDate(0, 0, i), Bytes: 2 * scrubBytes}
			m.Backups = append(m.Backups, entry{Kept: k, SHA256: "ab12"})
			m.Turn++
			maps.Copy(checked, mgr.dueFiles(r, m, k.Name))
			if len(m.Backups) <= keep {
				continue
			}

			m.Backups = m.Backups[1:]
			if oldest := m.Backups[0].Name; !checked[oldest] {
				t.Fatalf("keep %d: the unchecked backup %s has replaced its predecessor", keep, oldest)
			}
		}
	}
}

package mishaptest

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"time"
)

const (
	// keptPeriods is the number of weekly or monthly backups. It exceeds what the daily ones can cover.
	keptPeriods = keep + 3

	// plainBackups is the number of backups that a household makes before it adds weekly or monthly ones.
	plainBackups = 5
)

// madePattern matches the date of a backup in the list on the backup disk.
var madePattern = regexp.MustCompile(`"made": "([^"]+)"`)

// checksumPattern matches the checksum of that list.
var checksumPattern = regexp.MustCompile(`"checksum": "\w+"`)

// calendar lets weeks or months pass. The program's clock cannot be set, so the dates in the list of
// backups move back instead. They can keep their place in either their week or their month.
type calendar struct {
	started time.Time // in UTC
	monthly bool
	passed  int // periods
	made    int // backups
}

func (c *calendar) periodic() bool { return c.made >= plainBackups }

// flags returns the flags for weekly or monthly backups.
func (c *calendar) flags() []string {
	switch {
	case !c.periodic():
		return nil
	case c.monthly:
		return []string{"--keep-monthly", fmt.Sprint(keptPeriods)}
	}
	return []string{"--keep-weekly", fmt.Sprint(keptPeriods)}
}

// monthBefore returns a time in the month before made. That month may be shorter, so a test that
// starts late in a month moves its backups by two more weeks. They keep their order across midnight.
func (c *calendar) monthBefore(made time.Time) time.Time {
	const late = 21
	if c.started.Day() >= late && made.Day() >= late {
		return made.AddDate(0, -1, -14)
	}
	return made.AddDate(0, -1, 0)
}

// periodOf returns the number of a new backup's week or month.
func (h *household) periodOf(name string) int {
	const layout = "hearth-20060102"
	made, err := time.Parse(layout, name[:len(layout)])
	h.check(err)

	if h.calendar.monthly {
		return h.calendar.passed + made.Year()*12 + int(made.Month())
	}
	monday := time.Date(2001, 1, 1, 0, 0, 0, 0, time.UTC)
	return h.calendar.passed + int(made.Sub(monday).Hours())/24/7
}

// passPeriod makes all backups a week or a month older.
func (h *household) passPeriod() {
	h.note("a week or a month passes")
	h.calendar.passed++

	name := backupDisk + "/hearth-backups.json"
	list, err := os.ReadFile(h.path(name))
	h.check(err)
	list = madePattern.ReplaceAllFunc(list, func(member []byte) []byte {
		made, err := time.Parse(time.RFC3339, string(madePattern.FindSubmatch(member)[1]))
		h.check(err)

		earlier := made.AddDate(0, 0, -7)
		if h.calendar.monthly {
			earlier = h.calendar.monthBefore(made)
		}
		return fmt.Appendf(nil, `"made": %q`, earlier.Format(time.RFC3339))
	})

	var compact bytes.Buffer
	h.check(json.Compact(&compact, checksumPattern.ReplaceAll(list, []byte(`"checksum": ""`))))
	h.writeFile(name, checksumPattern.ReplaceAll(list, fmt.Appendf(nil, `"checksum": "%x"`, sha256.Sum256(compact.Bytes()))))
}

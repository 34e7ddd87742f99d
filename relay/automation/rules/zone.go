package rules

import (
	"errors"
	"strings"
	"time"
	_ "time/tzdata" // for hosts without a time zone database

	"hearth/internal/base/lazyregexp"
)

// zone parses the name of a time zone.
func (p node) zone() *time.Location {
	zone, err := loadZone(p.text(MaxZone))
	if err != nil {
		p.fail("timezone", "%v", err)
		return time.UTC
	}
	return zone
}

// loadZone loads a time zone by its IANA name, in any letter case.
func loadZone(typed string) (*time.Location, error) {
	if typed != "" && len(typed) <= MaxZone && !strings.EqualFold(typed, "Local") { // Local depends on the host
		for _, name := range []string{zoneWord().ReplaceAllStringFunc(typed, capitalizeZoneWord), typed, strings.ToUpper(typed)} {
			if zone, err := time.LoadLocation(name); err == nil {
				return zone, nil
			}
		}
	}
	return nil, errors.New("unknown time zone; use a name such as Europe/Berlin")
}

var zoneWord = lazyregexp.New(`[A-Za-z]+`)

// irregularZoneWords lists the words in zone names that are not in title case. The
// standard library cannot list zones, so their spelling must be derived.
var irregularZoneWords = strings.Fields("UTC GMT CET EET WET EST MST HST US au es of DumontDUrville McMurdo")

func capitalizeZoneWord(word string) string {
	for _, irregular := range irregularZoneWords {
		if strings.EqualFold(word, irregular) {
			return irregular
		}
	}
	return strings.ToUpper(word[:1]) + strings.ToLower(word[1:])
}

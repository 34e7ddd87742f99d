package rules

import (
	"regexp"
	"strings"
	"time"
	_ "time/tzdata" // for hosts without a time zone database
)

// zone loads a time zone by its IANA name, in any letter case.
func (p node) zone() *time.Location {
	typed := p.text(MaxZone)
	if typed != "" && !strings.EqualFold(typed, "Local") { // Local depends on the host
		for _, name := range []string{zoneWord.ReplaceAllStringFunc(typed, capitalizeZoneWord), typed, strings.ToUpper(typed)} {
			if zone, err := time.LoadLocation(name); err == nil {
				return zone
			}
		}
	}
	p.fail("timezone", "unknown time zone; use a name such as Europe/Berlin")
	return time.UTC
}

var zoneWord = regexp.MustCompile(`[A-Za-z]+`)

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

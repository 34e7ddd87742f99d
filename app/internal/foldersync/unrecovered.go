package foldersync

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/dustin/go-humanize/english"
)

// unrecoveredTime is how long a running sync reports the files that a restore has dropped.
const unrecoveredTime = 24 * time.Hour

// unrecovered tracks the files that the relay had before it was restored or wiped, and that this
// computer cannot upload again, such as those in a directory that is left off.
type unrecovered struct {
	since    time.Time
	contents map[string]hash // content IDs, by path
}

// note adds the files whose current content this computer lacks. Call it before the log is forgotten.
func (u *unrecovered) note(x *index) error {
	if u.contents == nil {
		u.contents = make(map[string]hash)
	}

	u.since = time.Now()
	return x.pending(func(name string, f fileState) {
		if f.head.Kind == kindFile && !f.hasApplied() && !f.head.sameContent(f.base) {
			u.contents[name] = f.head.contentID()
		}
	})
}

// warning forgets the files that the log has again, and describes the others. It returns "" for none.
func (u *unrecovered) warning(x *index) (string, error) {
	if time.Since(u.since) > unrecoveredTime {
		u.contents = nil
	}

	for name, content := range u.contents {
		found, err := x.hasVersion(name, func(r record) bool { return r.Kind == kindFile && r.contentID() == content })
		if err != nil {
			return "", err
		}
		if found {
			delete(u.contents, name)
		}
	}
	if len(u.contents) == 0 {
		return "", nil
	}

	first := slices.Min(slices.Collect(maps.Keys(u.contents)))
	return fmt.Sprintf("the relay has lost the latest version of %s that this computer does not have either, such as %q. "+
		"Unless another computer uploads them, only a later backup or the relay's before-restore folder has them, so keep those",
		english.Plural(len(u.contents), "file", ""), first), nil
}

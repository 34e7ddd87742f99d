package admin

import "fmt"

// MismatchError reports that the owner's routes of the relay differ from those of this program.
// The relay has not performed the operation.
type MismatchError struct {
	Relay, Own string // the versions

	// Restart means that the relay runs on this computer and is the older program.
	Restart bool
}

func (e *MismatchError) Error() string {
	versions := fmt.Sprintf("the relay runs Hearth %s and this program is %s", e.Relay, e.Own)
	if e.Relay == e.Own {
		versions = "the relay and this program are different builds of Hearth " + e.Own
	}

	if e.Restart {
		return versions + "; restart the relay's service or window with this version"
	}
	return versions + "; run the same version on both sides to manage the relay from here"
}

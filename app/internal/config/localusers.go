package config

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"hearth/internal/connect/localuser"
)

// localUsersVariable adds to local_users instead of overriding it, so that the system unit's list
// does not hide the owner's.
const localUsersVariable = "HEARTH_LOCAL_USERS"

// LocalUsers returns the accounts that need no key on loopback, besides Hearth's own and root.
func (s Settings) LocalUsers() []string {
	added := strings.Split(os.Getenv(localUsersVariable), ",")
	return slices.Concat(s.Saved.LocalUsers, cleanUsers(added))
}

// checkUsers validates the file's list, and warns of each entry that admits nobody.
func checkUsers(entries []string) (warnings []string, err error) {
	if err := localuser.Validate(entries); err != nil {
		return nil, err
	}

	for _, entry := range localuser.Unknown(entries) {
		warnings = append(warnings, fmt.Sprintf("cannot find the account or group %q: correct it, or give the user ID", entry))
	}
	return warnings, nil
}

// cleanUsers trims the entries of a list, and drops the empty ones.
func cleanUsers(entries []string) []string {
	return slices.DeleteFunc(cleanList(entries), func(entry string) bool { return entry == "" })
}

package config

import (
	"os"
	"slices"
	"strings"
)

// localUsersVariable adds to local_users instead of overriding it, so that the system unit's list
// does not hide the owner's.
const localUsersVariable = "HEARTH_LOCAL_USERS"

// LocalUsers returns the accounts that need no key on loopback, besides Hearth's own and root.
func (s Settings) LocalUsers() []string {
	added := strings.Split(os.Getenv(localUsersVariable), ",")
	return slices.Concat(s.Saved.LocalUsers, cleanUsers(added))
}

// cleanUsers trims the entries of a list, and drops the empty ones.
func cleanUsers(entries []string) []string {
	return slices.DeleteFunc(cleanList(entries), func(entry string) bool { return entry == "" })
}

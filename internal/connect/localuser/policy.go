// Package localuser decides which accounts of this computer may connect over loopback without an
// access key.
//
// A lookup asks the operating system who owns the client's end of a TCP connection. Its result is
// an ID as in package os/user: a decimal user ID on Linux and macOS, and a SID on Windows. On macOS
// it finds only this process's account, so the superuser and listed accounts are refused there.
// Other systems have no lookup, and admit every account. Where a lookup exists, its failure refuses the client.
package localuser

import (
	"fmt"
	"os/user"
	"slices"
	"strings"
	"unicode"
)

const (
	// everyone is the entry that admits all accounts.
	everyone = "*"

	// maxEntries limits a list, because each entry costs a search of the user database.
	maxEntries = 64

	// maxEntryBytes limits an entry. It is the longest login name on Linux and Windows.
	maxEntryBytes = 256
)

// Policy admits this process's account, the system's superuser and the accounts in a list. It is
// safe for concurrent use.
type Policy struct {
	entries []string
	self    string // the ID of this process's account
	blind   bool   // this system has no lookup
}

// New returns the policy for a list of account names, IDs, "@group" and "*". An entry that names
// no account is not an error, because a list may name the groups of several systems.
func New(entries []string) (*Policy, error) {
	if err := Validate(entries); err != nil {
		return nil, err
	}

	self, err := processID()
	if err != nil {
		return nil, fmt.Errorf("find this program's account: %w", err)
	}
	return &Policy{entries: entries, self: self, blind: !hasLookup()}, nil
}

// Validate checks the form and the limits of a list for [New].
func Validate(entries []string) error {
	if len(entries) > maxEntries {
		return fmt.Errorf("more than %d local users: list a group instead, such as @family", maxEntries)
	}

	for _, entry := range entries {
		if len(entry) > maxEntryBytes {
			return fmt.Errorf("the local user %.40q is longer than %d bytes", entry, maxEntryBytes)
		}
		name := strings.TrimPrefix(entry, "@")
		malformed := name == "" || strings.ContainsAny(name, "*,;:") || strings.ContainsFunc(name, unicode.IsControl)
		if malformed && entry != everyone {
			return fmt.Errorf("invalid local user %.100q: give one name, ID or @group per entry, or * for everyone", entry)
		}
	}
	return nil
}

// Unknown returns the names and groups in a list that the user database lacks. An ID needs no such entry.
func Unknown(entries []string) (unknown []string) {
	for _, entry := range entries {
		var err error
		group, isGroup := strings.CutPrefix(entry, "@")
		isID := strings.Trim(entry, "0123456789") == "" || strings.HasPrefix(entry, "S-1-")
		switch {
		case isGroup:
			_, err = user.LookupGroup(group)
		case entry != everyone && !isID:
			_, err = user.Lookup(entry)
		}
		if err != nil {
			unknown = append(unknown, entry)
		}
	}
	return unknown
}

// AdmitsAll reports whether the list has "*", or this system has no lookup.
func (p *Policy) AdmitsAll() bool { return p.blind || slices.Contains(p.entries, everyone) }

// Unenforced reports whether p admits accounts that its list excludes, because this system has no lookup.
func (p *Policy) Unenforced() bool { return p.blind && !slices.Contains(p.entries, everyone) }

// admits reads the user database on each call, so that a new member of a group needs no restart.
func (p *Policy) admits(id string) bool {
	if id == p.self || id == superuserID || slices.Contains(p.entries, id) {
		return true
	}

	return slices.ContainsFunc(p.entries, func(entry string) bool {
		if group, ok := strings.CutPrefix(entry, "@"); ok {
			return isMember(id, group)
		}
		account, err := user.Lookup(entry)
		return err == nil && account.Uid == id
	})
}

// isMember reports whether the user database lists an account in a group, also as its primary group.
func isMember(id, name string) bool {
	group, err := user.LookupGroup(name)
	if err != nil {
		return false
	}
	account, err := user.LookupId(id)
	if err != nil {
		return false
	}

	groups, _ := account.GroupIds() // missing groups only reduce access
	return slices.Contains(groups, group.Gid)
}

// nameOf returns the name of an account, or its ID if the user database lacks it, as in a container.
func nameOf(id string) string {
	account, err := user.LookupId(id)
	if err != nil {
		return id
	}
	return account.Username
}

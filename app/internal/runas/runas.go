// Package runas makes a command that root starts run as the owner of the data folder.
// New files then belong to the relay's user, and a link that this user plants in the
// folder reaches nothing with root's privileges.
package runas

import "os"

// Open opens a file that the user named, with the IDs that the command started with.
func Open(path string) (f *os.File, err error) {
	err = Caller(func() error {
		f, err = os.Open(path)
		return err
	})
	return f, err
}

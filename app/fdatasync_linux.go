package main

import "modernc.org/sqlite" //nolint:depguard // it sets an option and runs no SQL

// SQLite commits with fdatasync. That call makes a file's data and size durable, but skips its
// timestamps, for which fsync also writes to the file system's journal.
//
// The option applies to the whole process, and its package registers an SQL driver.
// So only the program sets it, and never a package that apps import.
func init() {
	_, _ = sqlite.Fdatasync(true) // fails only on other systems
}

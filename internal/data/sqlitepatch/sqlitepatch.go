// Package sqlitepatch tells SQLite the kernel's page size on linux/arm64. Without that, a database
// in WAL mode fails with an I/O error if pages have 64 KB. Every package that opens a database
// imports this package for its side effect.
//
// The package modernc.org/sqlite does the same, but it also registers an SQL driver, so a library
// must not import it.
package sqlitepatch

import sqlite3 "modernc.org/sqlite/lib" //nolint:depguard // it runs no SQL

func init() { sqlite3.PatchIssue199() }

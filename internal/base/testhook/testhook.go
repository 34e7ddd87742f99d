// Package testhook holds switches that only tests set.
package testhook

import "sync/atomic"

// ClockOffset is added to the wall clock that clock.Now reads, in nanoseconds. It lets a test
// set that clock without moving timers. Such a test must not run in parallel with others.
var ClockOffset atomic.Int64

// NoVerify turns off the background verification and the digests of relays that are opened while it
// is not empty. On a slow machine, their event, log line and reads would otherwise appear in the
// middle of a test. It is a string so that the linker can set it in a program under test.
var NoVerify string

// LateBackups postpones the first scheduled backup by an hour unless it is empty, for the same
// reason. The linker can set it too.
var LateBackups string

// HangTimeout replaces the time that a backup folder may go without answering, in nanoseconds,
// unless it is 0. Such a test must not run in parallel with others.
var HangTimeout atomic.Int64

// DiskMarker names a file that makes its folder and those below count as a disk, although they are in
// memory. Tests need a second disk, and may not mount one. It is empty unless a test or the linker sets it.
var DiskMarker string

// MacOS makes errors get the advice for macOS. Such a test must not run in parallel with others.
var MacOS atomic.Bool

// RareChecks makes a relay without channels check for problems only hourly, for tests that simulate weeks.
var RareChecks bool

// DeriveKey replaces Argon2id unless it is nil. Only package fasttest sets it. It is a function
// so that the linker cannot set it.
var DeriveKey func(passphrase string, salt []byte, memoryKiB, passes, lanes uint32) []byte

// BuildDatabase writes an empty database to path instead of build, unless it is nil.
var BuildDatabase func(path string, build func(path string) error) error

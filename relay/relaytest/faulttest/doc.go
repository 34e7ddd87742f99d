// Package faulttest tests a whole relay under kills, failing disks, clock steps
// and overload. It contains only tests.
//
// The tests of failed database syncs run with fsync and with fdatasync. TestFailedFdatasync checks
// the built program, and "make test-arm" repeats that on ARM.
package faulttest

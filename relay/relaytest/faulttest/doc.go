// Package faulttest tests a whole relay under kills, failing disks, clock steps
// and overload. It contains only tests.
package faulttest

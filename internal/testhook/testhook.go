// Package testhook holds switches that only tests set.
package testhook

// NoVerify turns off the background verification of relays that are opened while it is not
// empty. On a slow machine, its event, log line and reads would otherwise appear in the
// middle of a test. It is a string so that the linker can set it in a program under test.
var NoVerify string

// Package scripts tests the scripts that decide whether a test run passes. It contains only
// tests.
package scripts

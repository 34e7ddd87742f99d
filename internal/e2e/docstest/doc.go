// Package docstest tests the manual: its links, its tables of contents and ports, and the tests that it cites.
package docstest

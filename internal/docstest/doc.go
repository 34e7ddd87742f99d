// Package docstest tests the links and the table of contents of the manual.
package docstest

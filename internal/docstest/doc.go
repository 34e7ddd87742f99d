// Package docstest tests the links, the table of contents and the table of ports of the manual.
package docstest

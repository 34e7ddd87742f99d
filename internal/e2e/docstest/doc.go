// Package docstest tests the manual and the rules for imports: links, tables, and the paths and tests that they cite.
package docstest

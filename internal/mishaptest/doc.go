// Package mishaptest tests that no ordinary mishap destroys the last copy of a file. It drives
// the real program through a seeded series of edits, syncs, backups and mishaps, and imports
// none of Hearth's packages.
//
// The package contains only tests. HEARTH_BIN names the program. HEARTH_MISHAP_SEEDS and
// HEARTH_MISHAP_STEPS lengthen the test, as "make soak" does.
package mishaptest

// Package mishaptest tests that no ordinary mishap destroys the last copy of a file. It drives
// the real program through a seeded series of edits, syncs, backups and mishaps, and damages
// each kind of file that the program stores. It imports none of Hearth's packages.
//
// The package contains only tests. HEARTH_BIN names the program. HEARTH_MISHAP_SEEDS,
// HEARTH_MISHAP_STEPS and HEARTH_DAMAGE_ALL lengthen the tests, as "make soak" does.
package mishaptest

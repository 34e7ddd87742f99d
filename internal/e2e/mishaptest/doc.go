// Package mishaptest tests that no ordinary mishap destroys the last copy of a file. It drives
// the real program through a seeded series of edits, syncs, backups and mishaps, and damages
// each kind of file that the program stores. It imports none of Hearth's packages.
//
// The oracle tracks which contents Hearth must still return. It also requires that:
//
//   - a file that was current in a restored backup stays current under some name, unless somebody
//     has deleted or replaced it;
//   - two computers that report success have the same files, apart from those that they leave off
//     or report;
//   - a computer leaves off only what its user has asked for;
//   - "restore --to" writes the files as they were at the time of the backup;
//   - every pack that a backup names stays, and one sound copy of it is enough to restore its stream.
//
// A household with incremental backups also has a growing stream that fills packs. The series damages or
// deletes one copy of a pack or the file backup-packs, kills the relay during a backup, repairs the
// database, and takes the backups over. It fails if no backup depends on packs. For the final restore,
// each pack has one damaged copy. A continuous sync runs only for the phone.
//
// Among the damaged files, a backup must report and mend either copy of a pack, and damage to
// backup-packs must be harmless.
//
// The package contains only tests. HEARTH_BIN names the program of "make build-tested".
// HEARTH_MISHAP_SEEDS, HEARTH_MISHAP_STEPS and HEARTH_DAMAGE_ALL lengthen the tests,
// as "make soak" does.
package mishaptest

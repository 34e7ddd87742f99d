package compat

import (
	"os"
	"path/filepath"
	"testing"
)

const (
	// firstRelease has no keys, hooks, alerts, sharing, links, synced folders or client library.
	firstRelease = "c61a278"

	// secondRelease has no blobs, and so no format 2, clean-ups, moves, incremental backups or
	// buckets. It has no administrators either.
	secondRelease = "b89316e"

	// thirdRelease has no recovery file, left-off directories, phones, jobs, repairs, compressed
	// backups or JavaScript client.
	thirdRelease = "213324a"

	// fourthRelease has no short pairing codes, list of problems, notes of moved backups or JavaScript drafts.
	fourthRelease = "b6e79b0"

	// fifthRelease has no commands to append and read, and no scans, fetch records, saved backup
	// failures or JavaScript epochs.
	fifthRelease = "a303edc2"

	// sixthRelease has no state rules, backlogs, cursor files, backup hashes, accepted identity or
	// repair of the database.
	sixthRelease = "31ff9eb0"

	// seventhRelease has no command for refusals, and no folder paths, device addresses, key hints,
	// held ticks, active scopes or replacement of the CA.
	seventhRelease = "05c823c4"

	// eighthRelease has no directory fingerprints, compressed full backups, reductions, chosen CSV
	// columns, counts in dry runs or unproven repairs.
	eighthRelease = "9a15ed14"

	// ninthRelease has no results of jobs, cursor marks in refusals or lists without known elements.
	ninthRelease = "a218ad97"

	// tenthRelease does not record when a folder has found its relay restored or wiped.
	tenthRelease = "7879fb6c"

	// eleventhRelease has no lasting refusals, kept ignore rules, dated markers or mount points. It
	// does not record that backups are encrypted, or that a recovery key was replaced.
	eleventhRelease = "9c6f88b7"

	// twelfthRelease has no packs, closed modes, seen versions of phones, hashes of access keys, holds,
	// stuck devices or safe_to_repeat. It is the last one that creates folders in format 1, and whose
	// JavaScript client works without an epoch.
	twelfthRelease = "586a1b78"
)

// programsOfNewestRelease is like programs, but skips the test for every earlier release.
func programsOfNewestRelease(t *testing.T) (released, current *program) {
	t.Helper()
	released, current = programs(t)
	skipUnlessNewest(t, released)
	return released, current
}

func skipUnlessNewest(t *testing.T, released *program) {
	t.Helper()
	if !released.isNewestRelease() {
		t.Skip("output and mixed versions are checked against the newest release only")
	}
}

// programsAfterFirstRelease is like programs, but skips the test for the first release.
func programsAfterFirstRelease(t *testing.T) (released, current *program) {
	t.Helper()
	released, current = programs(t)
	if released.isFirstRelease() {
		t.Skip("the first release lacks this feature")
	}
	return released, current
}

// programsWithBlobs is like programs, but skips the test for the first two releases.
func programsWithBlobs(t *testing.T) (released, current *program) {
	t.Helper()
	released, current = programs(t)
	if !released.hasBlobs() {
		t.Skip("the first two releases lack this feature")
	}
	return released, current
}

// programsAfterThirdRelease is like programs, but skips the test for the first three releases.
func programsAfterThirdRelease(t *testing.T) (released, current *program) {
	t.Helper()
	released, current = programs(t)
	if !released.isAfterThirdRelease() {
		t.Skip("the first three releases lack this feature")
	}
	return released, current
}

// programsAfterFourthRelease is like programs, but skips the test for the first four releases.
func programsAfterFourthRelease(t *testing.T) (released, current *program) {
	t.Helper()
	released, current = programs(t)
	if !released.isAfterFourthRelease() {
		t.Skip("the first four releases lack this feature")
	}
	return released, current
}

// programsAfterFifthRelease is like programs, but skips the test for the first five releases.
func programsAfterFifthRelease(t *testing.T) (released, current *program) {
	t.Helper()
	released, current = programs(t)
	if !released.isAfterFifthRelease() {
		t.Skip("the first five releases lack this feature")
	}
	return released, current
}

// programsAfterSixthRelease is like programs, but skips the test for the first six releases.
func programsAfterSixthRelease(t *testing.T) (released, current *program) {
	t.Helper()
	released, current = programs(t)
	if !released.isAfterSixthRelease() {
		t.Skip("the first six releases lack this feature")
	}
	return released, current
}

// programsAfterSeventhRelease is like programs, but skips the test for the first seven releases.
func programsAfterSeventhRelease(t *testing.T) (released, current *program) {
	t.Helper()
	released, current = programs(t)
	if !released.isAfterSeventhRelease() {
		t.Skip("the first seven releases lack this feature")
	}
	return released, current
}

// programsAfterEighthRelease is like programs, but skips the test for the first eight releases.
func programsAfterEighthRelease(t *testing.T) (released, current *program) {
	t.Helper()
	released, current = programs(t)
	if !released.isAfterEighthRelease() {
		t.Skip("the first eight releases lack this feature")
	}
	return released, current
}

// programsAfterNinthRelease is like programs, but skips the test for the first nine releases.
func programsAfterNinthRelease(t *testing.T) (released, current *program) {
	t.Helper()
	released, current = programs(t)
	if !released.isAfterNinthRelease() {
		t.Skip("the first nine releases lack this feature")
	}
	return released, current
}

// programsAfterTenthRelease is like programs, but skips the test for the first ten releases.
func programsAfterTenthRelease(t *testing.T) (released, current *program) {
	t.Helper()
	released, current = programs(t)
	if !released.isAfterTenthRelease() {
		t.Skip("the first ten releases lack this feature")
	}
	return released, current
}

// programsAfterEleventhRelease is like programs, but skips the test for the first eleven releases.
func programsAfterEleventhRelease(t *testing.T) (released, current *program) {
	t.Helper()
	released, current = programs(t)
	if !released.isAfterEleventhRelease() {
		t.Skip("the first eleven releases lack this feature")
	}
	return released, current
}

// programsAfterTwelfthRelease is like programs, but skips the test for the first twelve releases.
func programsAfterTwelfthRelease(t *testing.T) (released, current *program) {
	t.Helper()
	released, current = programs(t)
	if !released.isAfterTwelfthRelease() {
		t.Skip("the first twelve releases lack this feature")
	}
	return released, current
}

// programsOfSecondRelease is like programs, but skips the test for every other release.
func programsOfSecondRelease(t *testing.T) (released, current *program) {
	t.Helper()
	released, current = programs(t)
	if !released.isSecondRelease() {
		t.Skip("only the second release has this limit")
	}
	return released, current
}

// programsOfTwelfthRelease is like programs, but skips the test for every other release.
func programsOfTwelfthRelease(t *testing.T) (released, current *program) {
	t.Helper()
	released, current = programs(t)
	if filepath.Base(released.build) != twelfthRelease {
		t.Skip("only the twelfth release is checked")
	}
	return released, current
}

// bothWays runs test twice, with the newest release and the current program in either role.
func bothWays(t *testing.T, test func(t *testing.T, a, b *program)) {
	t.Run("released first", func(t *testing.T) {
		t.Parallel()
		released, current := programsOfNewestRelease(t)
		test(t, released, current)
	})
	t.Run("current first", func(t *testing.T) {
		t.Parallel()
		released, current := programsOfNewestRelease(t)
		test(t, current, released)
	})
}

func (p *program) isNewestRelease() bool { return filepath.Base(p.build) == os.Getenv("HEARTH_NEWEST") }

func (p *program) isFirstRelease() bool { return filepath.Base(p.build) == firstRelease }

func (p *program) isSecondRelease() bool { return filepath.Base(p.build) == secondRelease }

func (p *program) hasBlobs() bool { return !p.isFirstRelease() && !p.isSecondRelease() }

func (p *program) isAfterTwelfthRelease() bool {
	return p.isAfterEleventhRelease() && filepath.Base(p.build) != twelfthRelease
}

func (p *program) isAfterEleventhRelease() bool {
	return p.isAfterTenthRelease() && filepath.Base(p.build) != eleventhRelease
}

func (p *program) isAfterTenthRelease() bool {
	return p.isAfterNinthRelease() && filepath.Base(p.build) != tenthRelease
}

func (p *program) isAfterNinthRelease() bool {
	return p.isAfterEighthRelease() && filepath.Base(p.build) != ninthRelease
}

func (p *program) isAfterEighthRelease() bool {
	return p.isAfterSeventhRelease() && filepath.Base(p.build) != eighthRelease
}

func (p *program) isAfterSeventhRelease() bool {
	return p.isAfterSixthRelease() && filepath.Base(p.build) != seventhRelease
}

func (p *program) isAfterSixthRelease() bool {
	return p.isAfterFifthRelease() && filepath.Base(p.build) != sixthRelease
}

func (p *program) isAfterFifthRelease() bool {
	return p.isAfterFourthRelease() && filepath.Base(p.build) != fifthRelease
}

func (p *program) isAfterFourthRelease() bool {
	return p.isAfterThirdRelease() && filepath.Base(p.build) != fourthRelease
}

func (p *program) isAfterThirdRelease() bool {
	return p.hasBlobs() && filepath.Base(p.build) != thirdRelease
}

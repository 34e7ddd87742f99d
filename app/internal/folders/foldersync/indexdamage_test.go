package foldersync

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"testing"

	"hearth/relay/admin/computer"
)

// flip changes the last bit of a value wherever a column of the index holds it.
func (c *machine) flip(table, column string, value []byte) {
	c.t.Helper()
	flipped := bytes.Clone(value)
	flipped[len(flipped)-1] ^= 1

	const update = "UPDATE %s SET %s = CAST(replace(%[2]s, ?1, ?2) AS BLOB) WHERE instr(%[2]s, ?1)"
	check(c.t, c.db.exec(fmt.Sprintf(update, table, column), value, flipped))
	if c.db.conn.Changes() == 0 {
		c.t.Fatalf("%s.%s lacks %q", table, column, value)
	}
}

func hashOfContent(content string) []byte {
	h := chunkOf([]byte(content)).Hash
	return h[:]
}

func TestCleanupDoesNotTrustTheIndex(t *testing.T) {
	t.Parallel()
	keepMonth := computer.CleanupPolicy{Keep: new(30 * day), Unfinished: true}
	for _, test := range []struct {
		table, column, content string
		policy                 computer.CleanupPolicy
	}{
		{"files", "head", "current", keepNothing},
		{"blobs", "announcement", "current", keepMonth},
		{"versions", "record", "earlier", keepMonth},
	} {
		t.Run(test.column, func(t *testing.T) {
			t.Parallel()
			w, a, b := pair(t, files{"f": "earlier"})
			a.apply(files{"f": "current"})
			syncAll(a, b)

			// Only the start of a hash identifies a chunk in a plan.
			a.flip(test.table, test.column, hashOfContent(test.content)[:8])
			plan, _ := w.runCleanup(a, test.policy)
			if plan.Frees == 0 {
				t.Error("the damage has not misled the plan")
			}

			syncAll(b)
			if stored := b.stored(); !stored[test.content] {
				t.Errorf("the relay has only %v", stored)
			}
		})
	}
}

// wantDamagedIndex checks that each sync fails, also after a restart.
func (c *machine) wantDamagedIndex() {
	c.t.Helper()
	for range 2 {
		for range 2 {
			_, err := c.Sync(c.t.Context())
			wantError(c.t, err, ErrIndexDamaged)
		}
		c.reopen()
	}
}

func TestDamagedHeadIsNotApplied(t *testing.T) {
	inBothFormats(t, func(_ *testing.T, w *world) {
		a, b := w.pair(files{"photo": "0"})
		b.flip("files", "head", []byte("photo"))

		b.wantDamagedIndex()
		syncAll(a)
		wantFiles(files{"photo": "0"}, a, b)
	})
}

func TestHeadInAnotherEncodingIsNoDamage(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"f": "0"})
	f, err := b.db.file("f")
	check(t, err)

	data := append(encode(f.head), 23, 1) // an unknown field
	data[0]++                             // the number of fields
	id := sha256.Sum256(data)
	check(t, b.db.exec("UPDATE files SET head = ?1, base = ?1 WHERE path = 'f'", data))
	check(t, b.db.exec("UPDATE versions SET record = ?, id = ? WHERE path = 'f'", data, id[:]))

	b.apply(files{"f": "edited"})
	syncAll(b, a)
	wantFiles(files{"f": "edited"}, a, b)
}

func TestDamagedPlaceSkipsNoVersion(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"f": "shared"})
	b.flip("pieces", "hash", hashOfContent("shared"))

	a.apply(files{"copy": "shared"})
	syncAll(a)
	b.wantDamagedIndex()
}

func TestVersionWithoutContentIsNoDamage(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, files{"f": "expired"})
	a.apply(files{"f": "current"})
	syncAll(a)
	w.runCleanup(a, keepNothing)

	for _, absent := range []string{"expired", "never announced"} {
		chunks := []chunk{chunkOf([]byte("current")), chunkOf([]byte(absent))}
		a.push(entryOf(record{Path: absent, Kind: kindFile, Vector: successor(nil, nil, 1), Chunks: chunks}))
	}
	syncAll(a, b)
	wantFiles(files{"f": "current"}, a, b)
}

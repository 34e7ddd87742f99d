package foldersync

import (
	"testing"

	"hearth/app/internal/apptest"
	"hearth/internal/testutil/mounttest"
)

func TestServedOnExFAT(t *testing.T) {
	dir, _ := mounttest.ExFAT(t)
	_, a, b := pair(t, files{"note": "1", "d/x": "2", "other": "3"})
	b.o.Dir = dir
	b.reopen()
	syncAll(b)

	p := b.phone()
	wantError(t, p.stat("NOTE"), ErrNotFound)
	wantError(t, p.remove("NOTE"), ErrNotFound)
	wantError(t, p.put("NOTE", "x", nil), ErrCollision)
	wantError(t, p.put("D/x", "x", nil), ErrNoParent)
	wantError(t, p.Mkdir("D"), ErrCollision)
	wantError(t, p.move("other", "NOTE"), ErrCollision)
	wantError(t, p.put("what?", "x", nil), ErrName)

	u, err := p.CreateNumbered("NOTE", 1)
	check(t, err)
	_, err = commit(t.Context(), u, "4")
	check(t, err)
	check(t, p.put("other", "5", nil))
	check(t, p.put("other", "6", nil))
	check(t, p.move("note", "Note"))

	syncAll(b, a)
	wantCopies(files{"Note": "1", "NOTE (2)": "4", "d/x": "2", "other": "6", "other(kept)": "5"}, a, b)

	apptest.Eventually(t, "the disk can be unmounted", func() bool {
		p.mu.Lock()
		defer p.mu.Unlock()
		return p.recent == nil
	})
}

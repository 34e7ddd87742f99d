package foldersync

import (
	"cmp"
	"time"
)

// task describes a path that needs a merge.
type task struct {
	deletion bool  // probably
	late     bool  // it waits for the new paths, which may be its new name
	dir      bool  // progress counts only files
	stamp    stamp // as scanned, if it differs from that of the base
	size     int64 // bytes to send or receive, at most
	foundAt  int64 // when a round first found it, in Unix seconds; the sync time of its version
	blocked  error // why it does not even wait for its turn, or nil
	need     int64 // the bytes that it needs, if there is no space for them

	// Of a head to receive.
	incoming   bool
	from       string
	content    hash
	edgeChunks []int64
}

// withPending completes t for a path whose head differs from its base.
func (t task) withPending(f fileState) task {
	newer := f.base
	if !f.hasApplied() {
		newer = f.head
		t.incoming = true
		t.from = newer.Computer
		t.content = newer.contentID()
		t.edgeChunks = edgeChunks(newer)
	}

	t.deletion = t.deletion || newer.Kind == kindNone
	t.dir = cmp.Or(newer.Kind, f.base.Kind) == kindDir
	t.late = t.deletion && !t.incoming
	t.size = max(t.size, newer.size())
	return t
}

// unblocked returns t as a task that was just found.
func (t task) unblocked() task {
	t.blocked = nil
	t.need = 0
	t.foundAt = time.Now().Unix()
	return t
}

// differs reports whether a waiting path has changed, according to the task that a scan has found.
func (t task) differs(found task) bool {
	replaced := t.blocked != nil && found.stamp != t.stamp // the user may have copied it in
	return replaced || found.deletion != t.deletion || found.size != t.size
}

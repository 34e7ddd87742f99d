package backup_test

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"hearth/internal/testutil/waittest"
	"hearth/relay/backup"
	"hearth/relay/protocol"
)

// recheck returns the state after a complete recheck.
func (l *library) recheck() backup.State {
	<-l.mgr.Recheck(l.Context())
	waittest.Eventually(l.T, time.Millisecond, "the comparison", func() bool { return !l.mgr.State().Comparing })
	return l.mgr.State()
}

func (l *library) wantLoss(text string) {
	l.Helper()
	s := l.recheck()
	if s.Unlisted != nil || (s.Loss == "") != (text == "") || !strings.Contains(string(s.Loss), text) {
		l.Fatalf("got loss %q and error %v, want %q", s.Loss, s.Unlisted, text)
	}
}

func TestRecheckFindsLossInFolder(t *testing.T) {
	l := newLibrary(t, backup.Plan{Keep: 2, Incremental: true})
	l.put(10)
	id := l.put(10)
	list := func() string { return filepath.Join(l.folder, l.mgr.State().Kept[0].Name+".blobs") }
	l.backUp()

	for _, c := range []struct {
		damage func() error
		loss   string
	}{
		{func() error { return os.Remove(l.copy(id)) }, "files"},
		{func() error { return os.RemoveAll(filepath.Join(l.folder, backup.BlobsFolder)) }, "files"},
		{func() error { return os.Truncate(list(), 101) }, "list"},
		{func() error { return os.Remove(list()) }, "list"},
	} {
		l.wantLoss("")
		l.must(c.damage())
		l.wantLoss(c.loss)
		l.wantLoss(c.loss)

		l.backUp()
		if loss := l.mgr.State().Loss; loss != "" {
			t.Fatalf("a backup did not end the loss of %s", loss)
		}
	}

	// A truncated backup is damaged. A deleted backup does not count, and the one before it has no list.
	newest := strings.TrimSuffix(list(), ".blobs")
	l.must(os.Truncate(newest, 100))
	l.wantLoss("is damaged")
	l.must(os.Remove(newest))
	l.wantLoss("list")

	// A blob that the relay had lost was never copied.
	l.must(os.Remove(l.original(l.put(10))))
	l.backUp()
	l.wantLoss("")
}

func TestRecheckFindsLossInBucket(t *testing.T) {
	s := newSite(t, newProvider(t), 1)
	id := s.put(10)
	s.backUp()
	s.wantLoss("")

	isBlobListing := func(r *http.Request) bool { return strings.Contains(r.URL.Query().Get("prefix"), backup.BlobsFolder) }
	s.setFault(func(w http.ResponseWriter, r *http.Request) bool { return isBlobListing(r) && refuse(w, r) })
	if state := s.recheck(); state.Loss != "" || state.Unlisted == nil {
		t.Fatalf("an outage gave loss %q and error %v", state.Loss, state.Unlisted)
	}

	// A backup replaces the one that is being compared, and prunes its blob.
	s.library.delete(id)
	id = s.put(10)
	other := backup.NewManager(s.maker(relayID, "original"), s.plan, discard(), nil)
	var started atomic.Bool
	var pruning sync.WaitGroup
	s.setFault(func(_ http.ResponseWriter, r *http.Request) bool {
		if isBlobListing(r) && !started.Swap(true) {
			pruning.Go(func() { backUp(t, other, "") })
			pruning.Wait()
		}
		return false
	})
	s.wantLoss("")
	s.wantLoss("")

	s.Delete(s.key(id))
	s.wantLoss("files")
	s.backUp()
	s.wantLoss("")

	s.Delete(prefix + s.mgr.State().Kept[0].Name + ".blobs")
	s.wantLoss("list")
}

func TestRecheckSamplesLargeBackup(t *testing.T) {
	l := newLibrary(t, backup.Plan{Keep: 1, Incremental: true})
	content := l.original(l.put(10))
	path := filepath.Join(l.folder, l.backUp().Name+".blobs")

	l.must(os.MkdirAll(filepath.Dir(l.copy(protocol.BlobID{1})), 0o700))

	var list []byte
	var copies []string
	for i := range 5001 {
		id := protocol.BlobID{1, byte(i >> 8), byte(i)}
		list = fmt.Appendf(list, "%s/01/%s\n", l.stream.Dir(), id)
		copies = append(copies, l.copy(id))
		l.must(os.Symlink(content, l.copy(id)))
	}
	l.must(os.WriteFile(path, fmt.Appendf(list, "# sha256 %x\n", sha256.Sum256(list)), 0o600))

	// The first comparison is complete.
	l.must(os.Remove(copies[2500]))
	l.wantLoss("files")
	l.must(os.WriteFile(copies[2500], nil, 0o600))
	l.wantLoss("")

	// The next ones do not read the list.
	l.must(os.Remove(path))
	l.wantLoss("")
	l.must(os.RemoveAll(filepath.Dir(copies[0])))
	l.wantLoss("files")
}

func TestRereadRepairsAllCopies(t *testing.T) {
	l := newLibrary(t, backup.Plan{Keep: 1, Incremental: true})
	ids := []protocol.BlobID{l.put(10), l.put(10), l.put(10), l.put(10)}
	l.backUp()
	for _, id := range ids {
		l.must(os.WriteFile(l.copy(id), make([]byte, 10), 0o600))
	}

	l.mgr.Reread()
	l.backUp()
	l.wantCopies(ids...)
}

func TestReportedDamageIsReplacedWithoutPruning(t *testing.T) {
	l := newLibrary(t, backup.Plan{Keep: 1, Incremental: true})
	ids := []protocol.BlobID{l.put(10), l.put(10), l.put(10), l.put(10)}
	first := l.backUp()
	for _, id := range ids {
		l.must(os.WriteFile(l.copy(id), make([]byte, 10), 0o600))
	}

	if l.mgr.ReportDamage(l.folder, "another.backup", ids) || l.mgr.ReportDamage(t.TempDir(), first.Name, ids) || l.mgr.State().Loss != "" {
		t.Error("the damage of an unknown backup or a copy counts")
	}
	if !l.mgr.ReportDamage(l.folder, first.Name, ids[:2]) || !l.mgr.ReportDamage(l.folder, first.Name, ids[2:]) || l.mgr.State().Loss == "" {
		t.Errorf("got %+v, want a loss", l.mgr.State())
	}

	l.backUp()
	l.wantCopies(ids...)
	if s := l.mgr.State(); s.Loss != "" || len(s.Kept) != 2 {
		t.Errorf("got %+v, want both backups and no loss", s)
	}

	accepted := l.mgr.ReportDamage(l.folder, first.Name, nil)
	if s := l.mgr.State(); !accepted || s.Loss != "" || len(s.Reported) != 1 || len(s.Damaged) != 1 {
		t.Errorf("got %+v, want damage to the earlier backup only", s)
	}

	l.backUp() // the hash refutes the report
	if s := l.mgr.State(); len(s.Kept) != 3 || len(s.Reported) > 0 {
		t.Errorf("got %+v, want all backups", s)
	}

	l.backUp()
	if s := l.mgr.State(); len(s.Kept) != 1 {
		t.Errorf("got %d backups, want 1", len(s.Kept))
	}
}

package sqlite_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"hearth/relay/store"
	"hearth/relay/store/sqlite"
)

// Exactly three of eight concurrent batches fit, also if each spans several transactions.
func TestQuotaUnderConcurrentWrites(t *testing.T) {
	for _, entries := range []int{1, 1500} {
		path, limit := tempPath(t), uint64(3*entries*1000)
		o := sqlite.Options{Quotas: map[string]uint64{"default": limit}}
		s := open(t, path, o)
		var writers sync.WaitGroup
		for i := range 8 {
			writers.Go(func() {
				_, err := tryWrite(t, s, fmt.Sprint("s", i), slices.Repeat([]string{strings.Repeat("x", 1000)}, entries)...)
				if _, full := errors.AsType[*store.QuotaError](err); err != nil && !full {
					t.Error(err)
				}
			})
		}
		writers.Wait()
		write(t, s, "_relay", "exempt")
		_, used, _ := s.Quota("default")
		closeStore(t, s)
		streams := selectInt(t, path, "SELECT count(*) FROM stream")
		if _, reopened, _ := open(t, path, o).Quota("default"); used != limit || reopened != limit || streams != 4 {
			t.Errorf("used %d bytes, %d after reopening, in %d streams; want %d in 4", used, reopened, streams, limit)
		}
	}
}

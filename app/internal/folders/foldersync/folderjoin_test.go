package foldersync

import (
	"errors"
	"os"
	"testing"

	gocmp "github.com/google/go-cmp/cmp"
)

func TestPreviewOfJoin(t *testing.T) {
	inBothFormats(t, func(t *testing.T, w *world) {
		const size = 200_000
		a, b := w.pair(files{"both": "0", "deleted": "1"})
		b.apply(files{"deleted": gone, "large": randomText(size)})
		syncAll(b)
		b.close()
		b.o.Dir, b.o.Data = t.TempDir(), t.TempDir()
		b.apply(files{"both": "0", "own": "2"})

		declined := errors.New("declined")
		b.o.Confirm = func(p Preview) error {
			want := Preview{Files: 2, Bytes: size + 1, Shared: 1, Computers: []string{"a", "b"}, Listing: Listing{Absent: size, Due: size, Room: p.Listing.Room}}
			if diff := gocmp.Diff(want, p); diff != "" {
				t.Errorf("preview (-want +got):\n%s", diff)
			}
			return declined
		}
		_, err := Open(t.Context(), b.o)
		wantError(t, err, declined)
		if left, _ := os.ReadDir(b.o.Dir); len(left) != 2 {
			t.Errorf("the folder holds %v", left)
		}

		b.o.Confirm = func(Preview) error { return nil }
		b.downloaded.Store(0)
		b.reopen()
		syncAll(b, a)
		wantFiles(files{"both": "0", "own": "2", "large": randomText(size)}, a, b)
		wantTraffic(t, "a join with a preview", &b.downloaded, size*3/2)
	})
}

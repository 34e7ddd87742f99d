package datafolder

import (
	"os"
	"path/filepath"
	"testing"

	"hearth/internal/base/durable"
)

func TestOriginal(t *testing.T) {
	for file, relays := range map[string][2]string{IdentityFile: {"key", "other key"}, LinkFile: {`{"relay_id": "a"}`, `{"relay_id": "b"}`}} {
		top, err := durable.EvalSymlinks(t.TempDir())
		check(t, err)
		original, copied := filepath.Join(top, "original"), filepath.Join(top, "copy")
		want := func(dir, path, when string) {
			t.Helper()
			if got := Original(dir); got != path {
				t.Errorf("%s, %s: got %q, want %q", file, when, got, path)
			}
		}

		check(t, os.Mkdir(original, 0o700))
		write(t, original, file, relays[0])
		check(t, RecordPath(original))
		check(t, os.CopyFS(copied, os.DirFS(original)))
		check(t, RecordPath(copied))
		want(original, "", "the original")
		want(copied, original, "a started copy")

		write(t, original, file, relays[1])
		want(copied, "", "another relay has the path")

		check(t, os.Rename(original, original+".old"))
		want(copied, "", "the original has gone")

		check(t, RecordPath(copied))
		check(t, os.CopyFS(original, os.DirFS(copied)))
		want(original, copied, "a copy at the former path")
	}
}

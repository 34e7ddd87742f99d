package foldermanager

import (
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"hearth/app/internal/apptest"
	"hearth/app/internal/attach"
	"hearth/relay/admin/computer"
)

func writeRandom(t *testing.T, path string, size int) {
	data := make([]byte, size)
	_, _ = rand.NewChaCha8([32]byte{}).Read(data) // never fails
	check(t, os.WriteFile(path, data, 0o600))
}

// A slow computer cannot fail this test, because it checks only that transfers are not too fast.
func TestLimitSlowsBothDirections(t *testing.T) {
	t.Parallel()
	const limit = 100e3
	f := newFixture(t)
	check(t, f.SetTraffic(computer.Traffic{Limit: limit}))
	f.restart()
	f.waitFor(computer.FolderUpToDate)

	start := time.Now()
	writeRandom(t, filepath.Join(f.dir, "photo"), 1.5*limit)
	apptest.Eventually(t, "the photo is sent", func() bool {
		versions, _ := f.History(f.dir, "photo")
		return len(versions) > 0
	})
	if elapsed := time.Since(start); elapsed < time.Second {
		t.Errorf("the upload took only %v", elapsed)
	}

	other := f.another()
	check(t, other.Add(t.Context(), computer.FolderRequest{Dir: other.dir, Stream: "notes", Passphrase: passphrase, Join: true}))
	other.waitFor(computer.FolderUpToDate)
	check(t, other.SetTraffic(computer.Traffic{Limit: limit}))
	versions, err := other.History(other.dir, "photo")
	check(t, err)

	start = time.Now()
	_, err = other.CopyVersion(t.Context(), other.dir, versions[0], func(uint64, uint64) {})
	check(t, err)
	if elapsed := time.Since(start); elapsed < time.Second {
		t.Errorf("the download took only %v", elapsed)
	}
}

func TestInvalidLimitIsRefused(t *testing.T) {
	data := t.TempDir()
	m, err := Load(data)
	check(t, err)
	defer m.Close()

	err = m.SetTraffic(computer.Traffic{Limit: 32<<10 - 1, HoldLarge: true})
	if got, _ := m.Traffic(); err == nil || got != (computer.Traffic{}) {
		t.Errorf("got %+v and %v, want no change and an error", got, err)
	}

	check(t, os.WriteFile(filepath.Join(data, trafficFile), []byte(`{"limit": -1}`), 0o600))
	if _, err := Load(data); err == nil || !strings.Contains(err.Error(), "32 KiB") {
		t.Errorf("got %v, want the lowest limit", err)
	}
}

func TestMeteredOnlyAwayFromHome(t *testing.T) {
	data := t.TempDir()
	m, err := Load(data)
	check(t, err)
	defer m.Close()
	f := m.newFolder(savedFolder{Dir: t.TempDir()})
	apptest.LockFolder(t, data)

	for name, tt := range map[string]struct {
		run        attach.RunFile
		hold, want bool
	}{
		"away":       {run: attach.RunFile{Link: true}, hold: true, want: true},
		"switch off": {run: attach.RunFile{Link: true}},
		"at home":    {run: attach.RunFile{Link: true, Home: true}, hold: true},
		"own relay":  {hold: true},
	} {
		check(t, tt.run.Write(data))
		check(t, m.SetTraffic(computer.Traffic{HoldLarge: tt.hold}))
		if got := f.options.Metered(); got != tt.want {
			t.Errorf("%s: metered is %v", name, got)
		}
	}
}

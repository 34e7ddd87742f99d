package foldersync

import (
	"context"
	"maps"
	"net/http"
	"os"
	"sync"
	"testing"
	"time"

	"hearth/app/internal/folders/flowcontrol"
	"hearth/relay/client"
)

func TestOnlyNeededContentIsDownloaded(t *testing.T) {
	t.Parallel()
	const size = 2 << 20
	w, a, b := pair(t, nil)
	var content string
	for i := range 3 {
		content = seededText(byte(i), size)
		a.apply(files{"video": content})
		syncAll(a)
	}
	wantTraffic(t, "the uploader", &a.downloaded, size/100)

	syncAll(b)
	wantTraffic(t, "the receiver", &b.downloaded, size*101/100)

	c := w.computer("c")
	c.apply(files{"video": content})
	syncAll(c)
	wantTraffic(t, "joining with a copy", &c.downloaded, size/100)

	a.apply(files{"copy": content})
	syncAll(a, b)
	wantTraffic(t, "the receiver of a copy", &b.downloaded, size/100)

	a.apply(files{"video": gone, "copy": gone, "edited": content + "more"})
	syncAll(a, b)
	wantFiles(files{"edited": content + "more"}, b)
	wantTraffic(t, "the receiver of a rename with an edit", &b.downloaded, size/2)
}

func TestWrongPassphraseReadsNoContent(t *testing.T) {
	inBothFormats(t, func(t *testing.T, w *world) {
		a, _ := w.pair(files{"f": randomText(100_000)})
		o := a.o
		o.Dir, o.Key, o.Passphrase = t.TempDir(), nil, "wrong"
		a.downloaded.Store(0)
		_, err := Open(t.Context(), o)
		wantError(t, err, client.ErrWrongPassphrase)
		wantTraffic(t, "the refusal", &a.downloaded, 1000)
	})
}

func TestTransfersResume(t *testing.T) {
	t.Parallel()
	const size = 5 * spanSize
	w, a, b := pair(t, nil)
	want := files{"video": randomText(size)}
	a.apply(want)

	a.failAfter.Store(4) // a pull and two of three blobs
	_, err := a.Sync(t.Context())
	wantError(t, err, client.ErrUnavailable)
	a.failAfter.Store(never)
	a.reopen()
	w.uploaded.Store(0)
	syncAll(a)
	wantTraffic(t, "the rest of the upload", &w.uploaded, size-blobSize)

	ctx, cancel := context.WithCancel(t.Context())
	b.options.OnStatus = func(s Status) {
		b.progress.reported = b.progress.reported.Add(-progressInterval) // report every step
		if s.DoneBytes > size/2 && s.TotalBytes == size {
			if s.Done != 0 {
				t.Errorf("%d files count as done during their download", s.Done)
			}
			cancel()
			b.failAfter.Store(0)
		}
	}
	_, err = b.Sync(ctx)
	wantError(t, err, context.Canceled)
	if _, early := b.files()["video"]; early {
		t.Fatal("an incomplete file has its final name")
	}

	b.failAfter.Store(never)
	b.reopen()
	b.downloaded.Store(0)
	syncAll(b)
	wantTraffic(t, "the rest of the download", &b.downloaded, size/2)
	wantFiles(want, b)
}

func TestPartialDownloadOfADeletedFileIsRemoved(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, files{"d": emptyDir})
	a.apply(files{"d/video": randomText(1 << 20)})
	syncAll(a)
	b.killAt(3) // after the transfer, and before the rename
	if len(b.files()) != 1 || b.files()["d"] != "" {
		t.Fatal("there is no partial download")
	}

	a.apply(files{"d": gone})
	syncAll(a, b, a)
	wantFiles(files{}, a, b)
}

func TestRefusedUploadBlocksNoSmallerChange(t *testing.T) {
	t.Parallel()
	w, a, b := pair(t, files{"deleted": "0", "renamed": seededText(1, 1<<20)})
	w.options.Quotas = map[string]uint64{"default": 3 << 20}
	w.restore(w.dir)

	want := files{"a note": "1", "z note": "2", "new name": seededText(1, 1<<20)}
	a.apply(want)
	a.apply(files{"video": randomText(3 << 20), "deleted": gone, "renamed": gone})
	check(t, os.Chtimes(a.path("video"), time.Time{}, time.Unix(1e9, 0)))
	_, err := a.Sync(t.Context())
	wantError(t, err, client.ErrQuota)
	syncAll(b)
	wantFiles(want, b)

	// A running sync does not try again at once, but keeps reporting the refusal.
	w.uploaded.Store(0)
	for name, p := range a.queue.postponed {
		p.until = p.until.Add(time.Hour)
		a.queue.postponed[name] = p
	}
	wantError(t, a.sync(t.Context(), everything(), func(string) {}), client.ErrQuota)
	wantTraffic(t, "the retry", &w.uploaded, 0)

	// A file of the same size is not its new name.
	a.apply(files{"new name": gone, "video": seededText(2, 1<<20), "second": seededText(3, 2<<20)})
	delete(want, "new name")
	_, err = a.Sync(t.Context())
	wantError(t, err, client.ErrQuota)
	syncAll(b)
	wantFiles(want, b)
}

func TestGrowingFileWaits(t *testing.T) {
	t.Parallel()
	_, a, b := pair(t, nil)
	want := files{"note": "1"}
	a.apply(want)
	a.apply(files{"video": randomText(2 * growingSize)})
	write := func() { check(t, os.Chtimes(a.path("video"), time.Now(), time.Now())) }
	a.crashPoint = write // however slow the test is
	a.queue.running = true
	syncAll(a, b)
	wantFiles(want, b)
	if !maps.Equal(a.queue.takeGrowing(), map[string]bool{"video": true}) {
		t.Error("the file is not retried")
	}

	a.queue.growing["video"] = time.Now().Add(-growingPatience)
	a.wantProblems(map[string]string{"video": "still being written"})

	a.queue.running = false // as with --once
	a.crashPoint = func() {}
	write()
	syncAll(a, b)
	wantFiles(a.files(), b)
}

func TestSizeLimitIsRemembered(t *testing.T) {
	inBothFormats(t, func(t *testing.T, w *world) {
		a, _ := w.pair(nil)
		for _, step := range []struct{ option, format1, format2 int64 }{
			{0, 256 << 20, 64 << 30}, {4, 4, 4}, {0, 4, 4}, {2 << 30, 1 << 30, 2 << 30},
		} {
			a.o.MaxFileSize = step.option
			a.reopen()
			if got, want := a.db.sizeLimit(), []int64{step.format1, step.format2}[w.format-1]; got != want {
				t.Errorf("with %d, the limit is %d, want %d", step.option, got, want)
			}
		}
	})
}

func TestDeletingAFileStopsItsUpload(t *testing.T) {
	t.Parallel()
	needLinux(t)
	_, a, _ := pair(t, nil)
	a.narrow()
	a.apply(files{"video": randomText((flowcontrol.RequestsPerWindow + 1) * maxChunk2)})
	check(t, os.Truncate(a.path("video"), 10*recheckChunks*maxChunk2))

	// The upload cannot read past the random bytes until a blob is stored, so the deletion comes first.
	remove := sync.OnceValue(func() error { return os.Remove(a.path("video")) })
	a.intercept(func(_ http.ResponseWriter, req *http.Request) bool {
		if req.ContentLength >= minChunk2 {
			remove()
		}
		return false
	})

	var read int64
	a.options.OnStatus = func(Status) {
		a.progress.reported = time.Time{} // report every step
		read = max(read, a.transfers.moved())
	}
	s := a.mustSync()
	check(t, remove())
	if s.Sent != 0 || read == 0 || read > recheckChunks*maxChunk2 {
		t.Errorf("sent %d versions after reading %d bytes", s.Sent, read)
	}
}

func TestOutgrownFileIsReportedEverywhere(t *testing.T) {
	inBothFormats(t, func(_ *testing.T, w *world) {
		a, b := w.pair(files{"video": "start"})
		a.o.MaxFileSize = 10
		a.reopen()
		for _, content := range []string{"start and more", "start and even more"} {
			a.apply(files{"video": content})
			a.wantProblems(map[string]string{"video": "limit of 10 B"})
			b.wantProblems(map[string]string{"video": "out of date: on a"})
		}
		w.computer("c").wantProblems(map[string]string{"video": "out of date: on a"})

		a.o.MaxFileSize = 100
		a.reopen()
		syncAll(a, b)
		wantFiles(files{"video": "start and even more"}, a, b)
	})
}

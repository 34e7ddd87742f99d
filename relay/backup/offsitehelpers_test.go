package backup_test

import (
	"bytes"
	"encoding/xml"
	"fmt"
	"io"
	"maps"
	"net/http"
	"path"
	"slices"
	"strings"
	"sync"
	"testing"

	"filippo.io/age"

	"hearth/internal/bucket/buckettest"
	"hearth/relay/backup"
	"hearth/relay/protocol"
	"hearth/relay/store/archive"
	"hearth/relay/store/blobstore"
)

const prefix = "relay/"

// provider is a bucket that counts transfers, and can have a retention lock and a quota.
type provider struct {
	*buckettest.Server

	mu       sync.Mutex
	fault    buckettest.Hook
	uploads  map[string]int // by key
	reads    map[string]int
	day      int
	lockDays int
	written  map[string]int // the day of each key's upload
	quota    int            // bytes; 0 for none
}

// newProvider must be called outside a synctest bubble.
func newProvider(t *testing.T) *provider {
	p := &provider{Server: buckettest.Start(t), uploads: map[string]int{}, reads: map[string]int{}, written: map[string]int{}}
	p.Intercept(p.serve)
	return p
}

func (p *provider) locked(do func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	do()
}

func (p *provider) setFault(h buckettest.Hook) { p.locked(func() { p.fault = h }) }

func keyOf(r *http.Request) string { return strings.TrimPrefix(r.URL.Path, "/"+buckettest.Name+"/") }

func isBlobUpload(r *http.Request) bool {
	return r.Method == http.MethodPut && len(path.Base(r.URL.Path)) == 2*len(protocol.BlobID{})
}

func refuse(w http.ResponseWriter, _ *http.Request) bool {
	buckettest.Refuse(w, http.StatusBadRequest, "InvalidRequest", "not now")
	return true
}

func (p *provider) retained(key string) bool {
	day, exists := p.written[key]
	return exists && p.day < day+p.lockDays
}

func (p *provider) serve(w http.ResponseWriter, r *http.Request) bool {
	r.Header.Del("X-Amz-Date") // of a synctest clock
	var fault buckettest.Hook
	p.locked(func() { fault = p.fault })
	if fault != nil && fault(w, r) {
		return true
	}

	p.mu.Lock()
	defer p.mu.Unlock()
	switch key := keyOf(r); {
	case r.Method == http.MethodGet:
		p.reads[key]++
	case r.Method == http.MethodPut && p.retained(key):
		buckettest.Refuse(w, http.StatusForbidden, "ObjectLockedByBucketPolicy", "locked")
		return true
	case r.Method == http.MethodPut && p.quota > 0 && p.size()+int(r.ContentLength) > p.quota:
		buckettest.Refuse(w, http.StatusForbidden, "QuotaExceeded", "no room")
		return true
	case r.Method == http.MethodPut:
		p.uploads[key]++
		p.written[key] = p.day
	case r.URL.Query().Has("delete"):
		p.deleteUnlessRetained(w, r)
		return true
	}
	return false
}

func (p *provider) deleteUnlessRetained(w io.Writer, r *http.Request) {
	var request struct {
		Keys []string `xml:"Object>Key"`
	}
	_ = xml.NewDecoder(r.Body).Decode(&request) // a canceled request deletes nothing

	fmt.Fprint(w, "<DeleteResult>")
	for _, key := range request.Keys {
		if p.retained(key) {
			fmt.Fprintf(w, "<Error><Key>%s</Key><Code>AccessDenied</Code><Message>protected by object lock</Message></Error>", key)
			continue
		}
		p.Delete(key)
		delete(p.written, key)
	}
	fmt.Fprint(w, "</DeleteResult>")
}

func (p *provider) size() (n int) {
	for _, data := range p.Objects(prefix) {
		n += len(data)
	}
	return n
}

// names returns the sorted names of the objects with a suffix.
func (p *provider) names(suffix string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(p.Objects(prefix))), func(name string) bool { return !strings.HasSuffix(name, suffix) })
}

// site is a library that backs up to a bucket.
type site struct {
	*library
	*provider
	local    *backup.Manager
	identity *age.X25519Identity
	plan     backup.Plan
	dir      string
}

func newSite(t *testing.T, p *provider, keep int) *site {
	s := &site{library: newLibrary(t, backup.Plan{Keep: keep, Incremental: true}), provider: p, dir: t.TempDir()}
	var err error
	s.identity, err = age.GenerateX25519Identity()
	s.must(err)

	c := p.Config(strings.TrimSuffix(prefix, "/"))
	c.Region = "us-east-1"
	s.plan = backup.Plan{Folder: c.URL, Bucket: c, Keep: keep, Incremental: true, Recipient: s.identity.Recipient().String()}
	s.local = s.mgr
	s.mgr = s.manager("original")
	return s
}

// manager returns the manager of a data folder with the site's data.
func (s *site) manager(folderID string) *backup.Manager {
	return backup.NewManager(s.maker(relayID, folderID), s.plan, discard(), nil)
}

func (s *site) maker(relay, folderID string) backup.Maker {
	return backup.Maker{
		Source: s.db, Relay: relay, Blobs: s.blobs.Store, Dir: s.dir, FolderID: func() (string, error) { return folderID, nil },
		Files: func(bool) ([]archive.File, error) {
			return []archive.File{{Name: "settings.json", Data: []byte("private setting")}}, nil
		},
	}
}

func (s *site) key(id protocol.BlobID) string {
	return prefix + path.Join(backup.BlobsFolder, s.stream.Dir(), id.String()[:2], id.String())
}

func (s *site) has(id protocol.BlobID) bool { return len(s.Objects(s.key(id))) == 1 }

// wantRestorable downloads a backup, or the newest if name is empty, checks it and all its
// blobs, and returns its name.
func (s *site) wantRestorable(name string) string {
	s.Helper()
	c := s.plan.Bucket
	c.URL += "/" + name
	d, err := backup.NewDownload(s.Context(), c, s.dir)
	s.must(err)
	defer d.Close()

	r, err := backup.NewReader(d.File, []byte(s.identity.String()))
	s.must(err)
	_, err = r.Prove(s.Context(), func(record archive.Record) error {
		if record.Blob == nil {
			return nil
		}
		_, err := blobstore.Read(s.Context(), d.Blobs, s.stream.Dir(), record.Blob.ID, new(bytes.Buffer))
		return err
	})
	s.must(err)
	return path.Base(d.URL)
}

// during calls do at the next upload of a blob, which waits for it.
func (s *site) during(do func()) {
	var once sync.Once
	s.setFault(func(_ http.ResponseWriter, r *http.Request) bool {
		if isBlobUpload(r) {
			once.Do(do)
		}
		return false
	})
}

func (s *site) wantFailure(mgr *backup.Manager, text string) {
	s.Helper()
	if _, err := mgr.BackUp(s.Context(), "", nil); err == nil || !strings.Contains(err.Error(), text) {
		s.Fatalf("got %v, want an error with %q", err, text)
	}
}

// hasOnlyListing reports whether the data folder has the copy of the list of backups and the note of their encryption, and no other file.
func (s *site) hasOnlyListing() bool {
	return slices.Equal(names(s, s.dir), []string{"backups-encrypted", "offsite-listing.json"})
}

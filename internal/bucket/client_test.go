package bucket_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"hearth/internal/bucket"
	"hearth/internal/bucket/buckettest"
)

var owner = bucket.Owner{Purpose: bucket.Backups, Relay: "relay", Folder: "folder"}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func open(t *testing.T, config bucket.Config, o bucket.Owner) *bucket.Client {
	t.Helper()
	c, err := bucket.Open(config, o)
	check(t, err)
	t.Cleanup(c.Close)
	return c
}

// start returns a server and the owner of its prefix p.
func start(t *testing.T) (*buckettest.Server, *bucket.Client) {
	t.Helper()
	s := buckettest.Start(t)
	c := open(t, s.Config("p"), owner)
	check(t, c.Claim(t.Context()))
	return s, c
}

// fill stores more objects in p/d/ than fit into two pages, and returns their sorted names.
func fill(s *buckettest.Server) []string {
	names := make([]string, 2*bucket.MaxDeletion+1)
	for i := range names {
		names[i] = fmt.Sprintf("d/%04d", i)
		s.Put("p/"+names[i], []byte("x"))
	}
	return names
}

func randomBytes(size int) []byte {
	data := make([]byte, size)
	rand.NewChaCha8([32]byte{}).Read(data)
	return data
}

func TestPrefixes(t *testing.T) {
	for _, prefix := range []string{"", "a/b/", "a b+ü&#/"} {
		s := buckettest.Start(t)
		c := open(t, s.Config(prefix), owner)
		check(t, c.Claim(t.Context()))
		check(t, c.Put(t.Context(), "d/e/f", []byte("abc")))
		check(t, c.Put(t.Context(), "d/g", nil))

		for recursive, want := range map[bool]map[string]int64{true: {"e/f": 3, "g": 0}, false: {"e/": 0, "g": 0}} {
			got, err := c.List(t.Context(), "d/", recursive)
			if err != nil || !maps.Equal(got, want) {
				t.Errorf("%q: listed %v, %v, want %v", prefix, got, err, want)
			}
		}
		if got := s.Objects(prefix)["d/e/f"]; string(got) != "abc" {
			t.Errorf("%q: stored %q", prefix, got)
		}
	}
}

func TestListContinuesAfterFailedPages(t *testing.T) {
	s, c := start(t)
	names := fill(s)

	var requests atomic.Int32
	s.Intercept(func(w http.ResponseWriter, _ *http.Request) bool {
		fail := requests.Add(1)%2 == 0
		if fail {
			buckettest.Refuse(w, http.StatusServiceUnavailable, "SlowDown", "")
		}
		return fail
	})

	got, err := c.List(t.Context(), "d/", true)
	if err != nil || len(got) != len(names) || requests.Load() != 5 {
		t.Errorf("listed %d objects in %d requests, %v; want %d in 5", len(got), requests.Load(), err, len(names))
	}
}

func TestListRepeatsBrokenPage(t *testing.T) {
	s, c := start(t)
	s.Intercept(func(w http.ResponseWriter, _ *http.Request) bool {
		s.Intercept(nil)
		w.Header().Set("Content-Length", "1000")
		io.WriteString(w, "<ListBucketResult><Contents><Key>p/hear")
		return true
	})

	if got, err := c.List(t.Context(), "", false); err != nil || len(got) != 1 {
		t.Errorf("listed %v, %v, want the marker", got, err)
	}
}

func TestPartialListingIsAnError(t *testing.T) {
	s, c := start(t)
	fill(s)

	for _, recursive := range []bool{true, false} {
		for _, want := range []error{context.Canceled, bucket.ErrDenied} {
			ctx, cancel := context.WithCancel(t.Context())
			var requests atomic.Int32
			s.Intercept(func(w http.ResponseWriter, _ *http.Request) bool {
				if requests.Add(1) == 1 {
					return false
				}
				if errors.Is(want, context.Canceled) {
					cancel()
				}
				buckettest.Refuse(w, http.StatusForbidden, "AccessDenied", "")
				return true
			})

			if got, err := c.List(ctx, "d/", recursive); !errors.Is(err, want) || got != nil {
				t.Errorf("listed %d objects, %v; want %v", len(got), err, want)
			}

			cancel() // between pages, the library then ends without an error
			if _, err := c.List(ctx, "d/", recursive); !errors.Is(err, context.Canceled) {
				t.Errorf("got %v, want %v", err, context.Canceled)
			}
		}
	}
}

func TestRegionIsLearnedFromRefusal(t *testing.T) {
	s := buckettest.Start(t)
	s.Intercept(func(w http.ResponseWriter, r *http.Request) bool {
		switch {
		case r.URL.Query().Has("location"):
			buckettest.Refuse(w, http.StatusForbidden, "AccessDenied", "")
		case !strings.Contains(r.Header.Get("Authorization"), "/eu-west-1/"):
			w.Header().Set("X-Amz-Bucket-Region", "eu-west-1")
			buckettest.Refuse(w, http.StatusBadRequest, "AuthorizationHeaderMalformed", "")
		default:
			return false
		}
		return true
	})
	check(t, open(t, s.Config("p"), owner).Claim(t.Context()))
}

func TestGet(t *testing.T) {
	s, c := start(t)
	s.Put("p/x", []byte("0123456789"))

	for want, r := range map[string]struct{ offset, length int64 }{
		"0123456789": {0, -1}, "789": {7, -1}, "0": {0, 1}, "345": {3, 3}, "89": {8, 5}, "": {5, 0},
	} {
		body, err := c.Get(t.Context(), "x", r.offset, r.length)
		check(t, err)
		got, err := io.ReadAll(body)
		check(t, errors.Join(err, body.Close()))
		if string(got) != want {
			t.Errorf("%v: got %q, want %q", r, got, want)
		}

		if _, err := c.Get(t.Context(), "missing", r.offset, r.length); !errors.Is(err, bucket.ErrNotFound) {
			t.Errorf("%v: got %v, want %v", r, err, bucket.ErrNotFound)
		}
	}

	if _, err := c.Read(t.Context(), "x", 9); err == nil {
		t.Error("Read exceeds its limit")
	}
}

func TestDownloadResumes(t *testing.T) {
	const step = 10_000
	data := randomBytes(10 * step)
	s, c := start(t)

	// Each response breaks off after one step.
	s.Intercept(func(w http.ResponseWriter, r *http.Request) bool {
		first, last := 0, len(data)-1
		fmt.Sscanf(r.Header.Get("Range"), "bytes=%d-%d", &first, &last)
		w.Header().Set("Last-Modified", "Thu, 01 Jan 2026 00:00:00 GMT")
		w.Header().Set("Content-Length", fmt.Sprint(last+1-first))
		w.WriteHeader(http.StatusPartialContent)
		w.Write(data[first:min(first+step, last+1)])
		return true
	})

	for length, want := range map[int64][]byte{-1: data[7:], 3*step + 1: data[7:][:3*step+1]} {
		body, err := c.Get(t.Context(), "x", 7, length)
		check(t, err)
		got, err := io.ReadAll(body)
		check(t, errors.Join(err, body.Close()))
		if !bytes.Equal(got, want) {
			t.Errorf("got %d bytes, want %d that match", len(got), len(want))
		}
	}

	body, err := c.Get(t.Context(), "x", 0, -1)
	check(t, err)
	defer body.Close()
	s.Intercept(nil)
	if _, err := io.ReadAll(body); !errors.Is(err, bucket.ErrNotFound) {
		t.Errorf("deleted during the download: got %v, want %v", err, bucket.ErrNotFound)
	}
}

func TestDeleteContinuesAfterRefusal(t *testing.T) {
	s, c := start(t)
	names := fill(s)

	var batches atomic.Int32
	s.Intercept(func(w http.ResponseWriter, r *http.Request) bool {
		if !r.URL.Query().Has("delete") || batches.Add(1) > 1 {
			return false
		}
		io.WriteString(w, "<DeleteResult><Error><Key>p/d/0000</Key><Code>ObjectLockedByBucketPolicy</Code></Error></DeleteResult>")
		return true
	})

	err := c.Delete(t.Context(), names...)
	if left := len(s.Objects("p/d/")); !bucket.Retained(err) || left != bucket.MaxDeletion {
		t.Errorf("got %v and %d objects, want a refusal and %d", err, left, bucket.MaxDeletion)
	}

	check(t, c.Delete(t.Context(), names...))
	if left := len(s.Objects("p/d/")); left != 0 {
		t.Errorf("%d objects are left", left)
	}
}

func TestOnlyOwnerWrites(t *testing.T) {
	for want, change := range map[string]func(*buckettest.Server){
		bucket.ErrUnclaimed.Error(): func(s *buckettest.Server) { s.Delete("p/hearth-owner.json") },
		"not a valid marker":        func(s *buckettest.Server) { s.Put("p/hearth-owner.json", []byte("{}")) },
		bucket.ErrOtherCopy.Error(): func(s *buckettest.Server) {
			check(t, open(t, s.Config("p"), bucket.Owner{Purpose: bucket.Backups, Relay: "relay", Folder: "copy"}).Claim(t.Context()))
		},
		bucket.ErrOtherRelay.Error(): func(s *buckettest.Server) {
			check(t, open(t, s.Config("p"), bucket.Owner{Purpose: bucket.Backups, Relay: "other", Folder: "other"}).Claim(t.Context()))
		},
		"holds a relay's content": func(s *buckettest.Server) {
			check(t, open(t, s.Config("p"), bucket.Owner{Purpose: bucket.Content, Relay: "relay", Folder: "folder"}).Claim(t.Context()))
		},
	} {
		s, c := start(t)
		check(t, c.Put(t.Context(), "x", []byte("old")))
		change(s)
		before := s.Objects("")

		for i, err := range []error{
			c.Put(t.Context(), "x", []byte("new")),
			stream(t, c, []byte("new")),
			upload(t, c, []byte("new")),
			c.Delete(t.Context(), "x"),
			c.AbortUploads(t.Context(), func(string) bool { return true }),
		} {
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("write %d: got %v, want %q", i, err, want)
			}
		}
		if !maps.EqualFunc(s.Objects(""), before, bytes.Equal) {
			t.Errorf("%s: the bucket has changed", want)
		}
	}
}

func TestSelfTest(t *testing.T) {
	const rule = "<LifecycleConfiguration><Rule><Status>Enabled</Status><Filter><Prefix>%s</Prefix></Filter>" +
		"<NoncurrentVersionExpiration><NoncurrentDays>7</NoncurrentDays></NoncurrentVersionExpiration></Rule></LifecycleConfiguration>"
	edit := func(from, to string) string { return strings.Replace(fmt.Sprintf(rule, ""), from, to, 1) }
	filter := func(xml string) string { return edit("<Prefix></Prefix>", xml) }
	const tag = "<Tag><Key>old</Key><Value>yes</Value></Tag>"
	costs := []string{bucket.VersionsNote}
	for name, test := range map[string]struct {
		lifecycle, refusal string
		undeletable        bool
		want               []string
	}{
		"rule":                     {lifecycle: fmt.Sprintf(rule, "")},
		"rule for another prefix":  {lifecycle: fmt.Sprintf(rule, "logs/"), want: []string{bucket.VersionsNote}},
		"prefix within And":        {lifecycle: filter("<And><Prefix>p</Prefix><ObjectSizeGreaterThan>0</ObjectSizeGreaterThan></And>")},
		"disabled rule":            {lifecycle: edit("Enabled", "Disabled"), want: costs},
		"kept versions":            {lifecycle: edit("</NoncurrentDays>", "</NoncurrentDays><NewerNoncurrentVersions>1</NewerNoncurrentVersions>"), want: costs},
		"tag":                      {lifecycle: filter(tag), want: costs},
		"tag within And":           {lifecycle: filter("<And><Prefix>p</Prefix>" + tag + "</And>"), want: costs},
		"least size":               {lifecycle: filter("<ObjectSizeGreaterThan>9</ObjectSizeGreaterThan>"), want: costs},
		"greatest size":            {lifecycle: filter("<ObjectSizeLessThan>9</ObjectSizeLessThan>"), want: costs},
		"least size within And":    {lifecycle: filter("<And><ObjectSizeGreaterThan>9</ObjectSizeGreaterThan></And>"), want: costs},
		"greatest size within And": {lifecycle: filter("<And><ObjectSizeLessThan>9</ObjectSizeLessThan></And>"), want: costs},
		"no rule":                  {refusal: "NoSuchLifecycleConfiguration", want: []string{bucket.VersionsNote}},
		"unreadable rules":         {refusal: "InternalError"},
		"no right to delete":       {refusal: "AccessDenied", undeletable: true, want: []string{bucket.RetainedNote}},
	} {
		s := buckettest.Start(t)
		s.Intercept(func(w http.ResponseWriter, r *http.Request) bool {
			switch query := r.URL.Query(); {
			case query.Has("versioning"):
				io.WriteString(w, "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>")
			case query.Has("lifecycle") && test.refusal == "":
				io.WriteString(w, test.lifecycle)
			case query.Has("lifecycle"), query.Has("delete") && test.undeletable:
				buckettest.Refuse(w, http.StatusBadRequest, test.refusal, "")
			default:
				return false
			}
			return true
		})

		notes, err := open(t, s.Config("p"), owner).SelfTest(t.Context())
		if err != nil || !slices.Equal(notes, test.want) {
			t.Errorf("%s: got %q, %v, want %q", name, notes, err, test.want)
		}
		if !test.undeletable && len(s.Objects("")) > 0 {
			t.Errorf("%s: the test object is left", name)
		}
	}
}

package phones

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"hearth/relay/admin/computer"
)

// In each case an app downloads d/f, and another app of the same phone saves "theirs" there. Once the
// history has that version, the first app sends its requests.
func TestSaveKeepsUnseenVersion(t *testing.T) {
	t.Parallel()
	const put = "PUT d/f"
	kept := []string{"mine", "theirs"}
	replaced := []string{"mine"}
	cases := map[string]struct {
		requests []string // method, path, and a header's name and value
		want     []string // the contents of all files, sorted
	}{
		"put":          {[]string{put, put}, kept},
		"move":         {[]string{"PUT d/tmp", "MOVE d/tmp Destination d/f", put}, kept},
		"copy":         {[]string{"PUT d/tmp", "COPY d/tmp Destination d/f", "DELETE d/tmp", put}, kept},
		"delete-first": {[]string{"PUT d/tmp", "DELETE d/f", "MOVE d/tmp Destination d/f", put}, kept},
		"backup":       {[]string{"MOVE d/f Destination d/bak", put, "DELETE d/bak"}, kept},
		"scratch":      {[]string{"MOVE d/f Destination d/f.txt~", put, "DELETE d/f.txt~"}, kept},
		"rename":       {[]string{"MOVE d/f Destination d/g", "PUT d/g"}, kept},
		"rename-dir":   {[]string{"MOVE d Destination e", "PUT e/f"}, kept},
		"head":         {[]string{"HEAD d/f", "PROPFIND d/f Depth 0", put}, kept},
		"range":        {[]string{"GET d/f Range bytes=0-1", put}, kept},
		"match-any":    {[]string{"PUT d/f If-Match *"}, kept},
		"delete-dir":   {[]string{"DELETE d"}, []string{"theirs"}},

		"get":          {[]string{"GET d/f", put}, replaced},
		"ranges":       {[]string{"GET d/f Range bytes=0-1", "GET d/f Range bytes=2-", put}, replaced},
		"not-modified": {[]string{"GET d/f If-None-Match ETAG", put}, replaced},
		"match":        {[]string{"PUT d/f If-Match ETAG"}, replaced},
		"get-rename":   {[]string{"GET d/f", "MOVE d/f Destination d/g", "PUT d/g"}, replaced},
		"get-delete":   {[]string{"GET d/f", "DELETE d/f"}, nil},
		"get-dir":      {[]string{"GET d/f", "DELETE d"}, nil},
	}

	h := newHome(t)
	second := joinSecond(h)
	other := *h.phone
	login, err := h.store.NewPhonePassword("Anna")
	check(t, err)
	other.password = login.Password

	for name := range cases {
		h.write(name+"/d/f", "old")
	}
	awaitReplica(h, second)

	etags := make(map[string]string)
	for name := range cases {
		h.phone.dav(200, "GET", "/photos/"+name+"/d/f", "")
		etags[name] = other.dav(204, "PUT", "/photos/"+name+"/d/f", "theirs").header.Get("ETag")
	}
	awaitReplica(h, second)
	h.addPhone(computer.PhoneRequest{Name: "Ben", Dirs: []string{h.dir}}) // an edit of the phones forgets nothing

	for name, c := range cases {
		top := "/photos/" + name + "/"
		expand := strings.NewReplacer("Destination ", "Destination "+top, "ETAG", etags[name])
		for _, request := range c.requests {
			words := strings.Fields(expand.Replace(request))
			var body string
			if words[0] == "PUT" {
				body = "mine"
			}
			if got := h.phone.do(words[0], top+words[1], body, words[2:]...); got.status >= 400 {
				t.Errorf("%s: %s: %d %s", name, request, got.status, got.body)
			}
		}

		var got []string
		for path, content := range contentsOf(filepath.Join(h.dir, name)) {
			if strings.HasSuffix(path, "/") {
				continue
			}
			if isCopy := strings.Contains(path, "(conflict from "); isCopy != (content == "theirs") {
				t.Errorf("%s: %s holds %q", name, path, content)
			}
			got = append(got, content)
		}
		slices.Sort(got)
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: the files hold %q, want %q", name, got, c.want)
		}
	}
}

func TestSaveKnowsItsOwnVersion(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	second := joinSecond(h)
	for _, name := range []string{"chmod", "edited"} {
		h.phone.dav(201, "PUT", "/photos/"+name, "first")
	}
	awaitReplica(h, second)

	check(t, os.Chmod(filepath.Join(h.dir, "chmod"), 0o660))
	h.write("edited", "on the computer")
	awaitReplica(h, second)

	for _, name := range []string{"chmod", "edited"} {
		h.phone.dav(204, "PUT", "/photos/"+name, "second")
	}

	copies, err := filepath.Glob(filepath.Join(h.dir, "edited (conflict *"))
	if len(copies) != 1 {
		t.Fatalf("conflict copies %q, error %v", copies, err)
	}
	wantContents(t, h.dir, map[string]string{"chmod": "second", "edited": "second", filepath.Base(copies[0]): "on the computer"})
}

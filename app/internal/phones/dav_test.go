package phones

import (
	"bufio"
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"mime"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"hearth/app/internal/folderrelay"
	"hearth/app/internal/foldersync"
	"hearth/internal/admin"
	"hearth/internal/waittest"
	"hearth/relay/guard"
)

// davResource is one response of a multistatus.
type davResource struct {
	Href       string    `xml:"DAV: href"`
	Name       string    `xml:"propstat>prop>displayname"`
	Modified   string    `xml:"propstat>prop>getlastmodified"`
	Collection *struct{} `xml:"propstat>prop>resourcetype>collection"`
	Size       int64     `xml:"propstat>prop>getcontentlength"`
	Type       string    `xml:"propstat>prop>getcontenttype"`
	ETag       string    `xml:"propstat>prop>getetag"`
}

func parseMultistatus(t testing.TB, body string) []davResource {
	t.Helper()
	var multistatus struct {
		XMLName   xml.Name      `xml:"DAV: multistatus"`
		Resources []davResource `xml:"DAV: response"`
	}
	check(t, xml.Unmarshal([]byte(body), &multistatus))
	return multistatus.Resources
}

// dav sends a request like do, and checks its status.
func (p *testPhone) dav(status int, method, path, body string, header ...string) response {
	p.t.Helper()
	got := p.do(method, path, body, header...)
	if got.status != status {
		p.t.Fatalf("%s %s %q: %d %s; want %d", method, path, header, got.status, got.body, status)
	}
	return got
}

func (p *testPhone) propfind(path, depth string) []davResource {
	p.t.Helper()
	return parseMultistatus(p.t, p.dav(207, "PROPFIND", path, "", "Depth", depth).body)
}

func wantHrefs(t testing.TB, resources []davResource, want ...string) {
	t.Helper()
	var got []string
	for _, r := range resources {
		got = append(got, r.Href)
	}
	if !slices.Equal(got, want) {
		t.Errorf("hrefs = %q, want %q", got, want)
	}
}

// contentsOf returns the files below dir, without the marker. Directories end with a slash.
func contentsOf(dir string) map[string]string {
	contents := make(map[string]string)
	fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case name == ".", name == ".hearth-sync":
		case entry.IsDir():
			contents[name+"/"] = ""
		default:
			content, _ := os.ReadFile(filepath.Join(dir, name))
			contents[name] = string(content)
		}
		return nil
	})
	return contents
}

func wantContents(t testing.TB, dir string, want map[string]string) {
	t.Helper()
	if diff := cmp.Diff(want, contentsOf(dir)); diff != "" {
		t.Errorf("files (-want +got):\n%s", diff)
	}
}

// joinSecond syncs h.dir's stream with the data folder of a second computer, and returns its directory.
func joinSecond(h *home) string {
	dir := foldersync.Resolve(h.t.TempDir())
	folder, err := foldersync.Open(h.t.Context(), foldersync.Options{
		Dir: dir, Data: h.t.TempDir(), Stream: foldersync.StreamName(h.dir), Passphrase: testPassphrase,
		Relay: folderrelay.LocalRelay(h.data, h.t.TempDir()),
	})
	check(h.t, err)

	var running sync.WaitGroup
	running.Go(func() { folder.Run(h.t.Context()) })
	h.t.Cleanup(func() {
		running.Wait()
		check(h.t, folder.Close())
	})
	return dir
}

// awaitReplica waits until dir has the files of h.dir, which are then in the history.
func awaitReplica(h *home, dir string) {
	h.t.Helper()
	waittest.Eventually(h.t, 50*time.Millisecond, "equal folders", func() bool { return cmp.Equal(contentsOf(h.dir), contentsOf(dir)) })
}

func TestDAVRefusalsChangeNothing(t *testing.T) {
	h := newHome(t)
	p := h.addPhone(admin.PhoneRequest{Name: "Ben", Dirs: []string{h.dir, h.addFolder("notes")}})
	h.write("a.txt", "a")
	h.write("b.txt", "b")
	h.write("dir/c.txt", "c")
	before := contentsOf(h.dir)
	etag := p.dav(200, "HEAD", "/photos/a.txt", "").header.Get("ETag")

	for _, c := range []struct {
		status             int
		method, path, body string
		header             []string
	}{
		{405, "PUT", "/", "x", nil},
		{405, "DELETE", "/", "", nil},
		{405, "PUT", "/photos/dir", "x", nil},
		{405, "PUT", "/photos/new/", "x", nil},
		{409, "PUT", "/photos/none/a.txt", "x", nil},
		{409, "PUT", "/photos/a.txt/b", "x", nil},
		{403, "PUT", "/photos/.hearth-sync", "x", nil},
		{400, "PUT", "/photos/" + strings.Repeat("x", 300), "x", nil},
		{400, "PUT", "/photos/a.txt", "x", []string{"Content-Range", "bytes 1-1/2"}},
		{415, "PUT", "/photos/a.txt", "x", []string{"Content-Encoding", "gzip"}},
		{400, "PUT", "/photos/a.txt", "x", []string{"X-OC-Mtime", "1707733564000"}},
		{412, "PUT", "/photos/a.txt", "x", []string{"If-None-Match", "*"}},
		{412, "PUT", "/photos/a.txt", "x", []string{"If-None-Match", `"other", W/` + etag}},
		{412, "PUT", "/photos/a.txt", "x", []string{"If-Match", `"other"`}},
		{412, "PUT", "/photos/a.txt", "x", []string{"If-Match", "W/" + etag}},
		{412, "PUT", "/photos/new.txt", "x", []string{"If-Match", "*"}},
		{400, "PUT", "/photos/a.txt", "x", []string{"If", `(["other"])`}},
		{400, "PUT", "/photos/a.txt", "x", []string{"If-Unmodified-Since", "Mon, 12 Feb 2024 10:26:04 GMT"}},
		{412, "DELETE", "/photos/a.txt", "", []string{"If-Match", `"other"`}},
		{404, "DELETE", "/photos/none", "", nil},
		{403, "DELETE", "/photos/", "", nil},
		{405, "MKCOL", "/photos/", "", nil},
		{405, "MKCOL", "/photos/a.txt", "", nil},
		{409, "MKCOL", "/photos/none/new", "", nil},
		{415, "MKCOL", "/photos/new", "<x/>", nil},
		{405, "MOVE", "/photos/a.txt", "", []string{"Destination", "/photos/dir"}},
		{405, "MOVE", "/photos/dir", "", []string{"Destination", "/photos/a.txt"}},
		{403, "MOVE", "/photos/dir", "", []string{"Destination", "/photos/dir/inner"}},
		{403, "MOVE", "/photos/a.txt", "", []string{"Destination", "/notes/a.txt"}},
		{405, "COPY", "/photos/dir", "", []string{"Destination", "/photos/new"}},
		{405, "COPY", "/photos/a.txt", "", []string{"Destination", "/photos/dir"}},
		{405, "LOCK", "/photos/a.txt", "", nil},
		{405, "PROPPATCH", "/photos/a.txt", "", nil},
		{404, "PROPFIND", "/photos/none", "", []string{"Depth", "0"}},
		{403, "PROPFIND", "/photos/", "", []string{"Depth", "infinity"}},
		{403, "PROPFIND", "/photos/", "", nil},
	} {
		got := p.dav(c.status, c.method, c.path, c.body, c.header...)
		if got.header.Get("Allow") == "" || got.body == "" {
			t.Errorf("%s %s: %+v lacks Allow or a cause", c.method, c.path, got)
		}
	}

	for _, method := range []string{"MOVE", "COPY"} {
		for destination, status := range map[string]int{
			"": 400, "b.txt": 400, "/photos/b.txt#2": 400, "/photos/b.txt?2": 400, "/photos/5%.txt": 400, "/photos/../b.txt": 400,
			"/": 403, "/photos/a.txt": 403, "/other/a.txt": 403, "/photos/.hearth-sync": 403,
			"/photos/none/a.txt": 409, "https://nas.example/photos/b.txt": 502,
		} {
			p.dav(status, method, "/photos/a.txt", "", "Destination", destination)
		}
		p.dav(404, method, "/photos/none", "", "Destination", "/photos/b.txt")
		p.dav(412, method, "/photos/a.txt", "", "Destination", "/photos/b.txt", "Overwrite", "F")
		p.dav(400, method, "/photos/a.txt", "", "Destination", "/photos/b.txt", "Overwrite", "no")
		p.dav(412, method, "/photos/a.txt", "", "Destination", "/photos/b.txt", "If-Match", `"other"`)
	}
	wantContents(t, h.dir, before)
}

func TestDAVChanges(t *testing.T) {
	h := newHome(t)
	notes := h.addFolder("notes")
	second := joinSecond(h)
	p := h.addPhone(admin.PhoneRequest{Name: "Ben", Dirs: []string{h.dir, notes}})

	p.dav(201, "MKCOL", "/photos/dir", "")
	p.dav(201, "PUT", "/photos/dir/empty", "")
	etag := p.dav(201, "PUT", "/photos/dir/a.txt", "first", "If-None-Match", "*").header.Get("ETag")
	awaitReplica(h, second)

	p.dav(204, "PUT", "/photos/dir/a.txt", "second", "If-Match", `"other", `+etag, "X-OC-Mtime", "1707733564.25")
	p.dav(412, "PUT", "/photos/dir/a.txt", "third", "If-Match", etag)
	p.dav(201, "COPY", "/photos/dir/a.txt", "", "Destination", p.url+"/notes/a.txt", "Overwrite", "F")
	p.dav(201, "MOVE", "/photos/dir/", "", "Destination", "/photos/moved/")
	awaitReplica(h, second)

	p.dav(204, "COPY", "/notes/a.txt", "", "Destination", "/photos/moved/empty")
	awaitReplica(h, second)
	wantContents(t, second, map[string]string{"moved/": "", "moved/a.txt": "second", "moved/empty": "second"})

	copied, err := os.Stat(filepath.Join(notes, "a.txt"))
	check(t, err)
	if want := time.Unix(1707733564, 25e7); !copied.ModTime().Equal(want) {
		t.Errorf("the copy's date is %v, want %v", copied.ModTime(), want)
	}

	p.dav(204, "DELETE", "/photos/moved/", "")
	awaitReplica(h, second)
	wantContents(t, second, map[string]string{})
}

// startPut sends the headers of a PUT over a new connection.
func startPut(h *home, path, header string) net.Conn {
	r := h.phone.request("PUT", path, nil)
	conn, err := net.Dial("tcp", r.Host)
	check(h.t, err)
	h.t.Cleanup(func() { conn.Close() })

	header = strings.ReplaceAll(header, "PASSWORD", r.Header.Get("Authorization"))
	fmt.Fprintf(conn, "PUT %s HTTP/1.1\r\nHost: %s\r\n%s\r\n\r\n", path, r.Host, header)
	return conn
}

func readResponse(t testing.TB, conn net.Conn, status int) *http.Response {
	t.Helper()
	resp, err := http.ReadResponse(bufio.NewReader(conn), nil)
	check(t, err)
	if resp.StatusCode != status {
		t.Fatalf("status = %s, want %d", resp.Status, status)
	}
	return resp
}

func TestDAVInterruptedPut(t *testing.T) {
	h := newHome(t)
	h.write("a.txt", "old")

	for header, part := range map[string]string{"Content-Length: 9": "new", "Transfer-Encoding: chunked": "3\r\nnew\r\n"} {
		conn := startPut(h, "/photos/a.txt", "Authorization: PASSWORD\r\n"+header)
		io.WriteString(conn, part)
		check(t, conn.(*net.TCPConn).CloseWrite())
		readResponse(t, conn, 400)
		wantContents(t, h.dir, map[string]string{"a.txt": "old"})
	}

	conn := startPut(h, "/photos/a.txt", "Authorization: PASSWORD\r\nExpect: 100-continue\r\nContent-Length: 100000000000")
	readResponse(t, conn, 413)
}

func TestDAVUnavailableFolder(t *testing.T) {
	h := newHome(t)
	h.stops[h.dir]()
	check(t, os.Remove(filepath.Join(h.dir, ".hearth-sync")))

	for _, method := range []string{"PROPFIND", "GET", "PUT", "DELETE", "MKCOL"} {
		h.phone.dav(503, method, "/photos/none", "", "Depth", "1")
	}
	h.phone.dav(503, "PROPFIND", "/photos/", "", "Depth", "1")
	wantHrefs(t, h.phone.propfind("/", "1"), "/", "/photos/")
}

func TestDAVProperties(t *testing.T) {
	h := newHome(t)
	const name, href = "a&b +c@5%#;é.JPG", "/photos/a%26b%20%2Bc%405%25%23%3B%C3%A9.JPG"
	put := h.phone.dav(201, "PUT", href, "photo", "X-OC-Mtime", "1707733564")

	want := davResource{Href: href, Name: name, Modified: "Mon, 12 Feb 2024 10:26:04 GMT", Size: 5, Type: "image/jpeg", ETag: put.header.Get("ETag")}
	if diff := cmp.Diff([]davResource{want}, h.phone.propfind(href, "infinity")); diff != "" {
		t.Error(diff)
	}

	got := h.phone.dav(207, "PROPFIND", "/photos", "", "Depth", "1")
	listing := parseMultistatus(t, got.body)
	wantHrefs(t, listing, "/photos/", href)
	if _, err := http.ParseTime(listing[0].Modified); err != nil || listing[0].Collection == nil || listing[0].Name != "photos" {
		t.Errorf("directory = %+v", listing[0])
	}
	if got.header.Get("Cache-Control") != "no-cache" {
		t.Errorf("header = %v", got.header)
	}
}

func TestServeFile(t *testing.T) {
	h := newHome(t)
	for name, inlineType := range map[string]string{
		"a.JPG": "image/jpeg", "a.mov": "video/quicktime", "a.mp3": "audio/mpeg", "a.pdf": "application/pdf", "a.txt": plainText,
		"a.html": "", "a.svg": "", "a.xml": "", "a.js": "", "a.jpg.htm": "", "README": "", "é; b.bin": "",
	} {
		h.write(name, "<html><script></script>")
		got := h.phone.dav(200, "GET", "/photos/"+encodePath(name), "").header

		disposition, parameters, _ := mime.ParseMediaType(got.Get("Content-Disposition"))
		attached := disposition == "attachment" && parameters["filename"] == name && strings.HasPrefix(got.Get("Content-Security-Policy"), "sandbox;")
		if attached != (inlineType == "") || !attached && got.Get("Content-Type") != inlineType {
			t.Errorf("%s: %v", name, got)
		}
		if got.Get("X-Content-Type-Options") != "nosniff" || got.Get("Cache-Control") != "no-cache" {
			t.Errorf("%s: %v", name, got)
		}
	}

	first := h.phone.dav(206, "GET", "/photos/a.mov", "", "Range", "bytes=1-4")
	if first.body != "html" {
		t.Errorf("range = %q", first.body)
	}
	etag := first.header.Get("ETag")
	h.phone.dav(304, "GET", "/photos/a.mov", "", "If-None-Match", etag)
	h.phone.dav(416, "GET", "/photos/a.mov", "", "Range", "bytes=100-")

	// Folder sync can deliver a version with an earlier date.
	h.write("a.mov", "earlier")
	check(t, os.Chtimes(filepath.Join(h.dir, "a.mov"), time.Time{}, time.Unix(1e9, 0)))
	h.phone.dav(200, "GET", "/photos/a.mov", "", "If-None-Match", etag)
	h.phone.dav(200, "GET", "/photos/a.mov", "", "If-Modified-Since", first.header.Get("Last-Modified"))
	h.phone.dav(200, "GET", "/photos/a.mov", "", "If-Range", etag, "Range", "bytes=1-4")
}

// slowLine is a connection that needs a minute for each read or write.
type slowLine struct {
	*httptest.ResponseRecorder
	upload   io.Reader
	deadline time.Time
}

func (l *slowLine) SetWriteDeadline(t time.Time) error {
	l.deadline = t
	return nil
}

func (l *slowLine) Read(p []byte) (int, error) {
	time.Sleep(time.Minute)
	return l.upload.Read(p)
}

func (l *slowLine) Write(p []byte) (int, error) {
	time.Sleep(time.Minute)
	if time.Now().After(l.deadline) {
		return 0, os.ErrDeadlineExceeded
	}
	return l.ResponseRecorder.Write(p)
}

func TestDAVRenewsDeadlines(t *testing.T) {
	h := newHome(t)
	h.stops[h.dir]()
	video := bytes.Repeat([]byte("frame"), 1<<20)
	file := target{files: foldersync.Serve(h.data, h.dir), path: "a.mov"}

	synctest.Test(t, func(t *testing.T) {
		line := &slowLine{ResponseRecorder: httptest.NewRecorder(), upload: bytes.NewReader(video)}
		serveDAV(line, &request{Request: httptest.NewRequest(http.MethodPut, "/photos/a.mov", line), target: file, phone: new(phone)})
		if line.Code != 201 || !line.deadline.After(time.Now()) {
			t.Errorf("PUT: status %d at %v, with the deadline %v", line.Code, time.Now(), line.deadline)
		}

		serveFile(line, &request{Request: httptest.NewRequest(http.MethodGet, "/photos/a.mov", http.NoBody), target: file})
		if !bytes.Equal(line.Body.Bytes(), video) {
			t.Errorf("GET: %d of %d bytes", line.Body.Len(), len(video))
		}
	})
}

// The other tests cause the remaining errors.
func TestStatusOf(t *testing.T) {
	for err, want := range map[error]int{
		foldersync.ErrNoSpace: 507, foldersync.ErrTooLarge: 413, foldersync.ErrCollision: 409, foldersync.ErrIncomplete: 503,
		errors.Join(foldersync.ErrUnavailable, foldersync.ErrNotFound):     503,
		&fs.PathError{Op: "read", Path: "/home/anna", Err: fs.ErrNotExist}: 503,
		&guard.TooLargeError{Limit: 1}:                                     413,
	} {
		if got, message := statusOf(err); got != want || strings.Contains(message, "/home") {
			t.Errorf("statusOf(%v) = %d, %q; want %d", err, got, message, want)
		}
	}
}

func FuzzParseMtime(f *testing.F) {
	for _, seed := range []string{"1707733564", "1707733564.250000", "-86400", "1m2", "1e9", "9223372037", "1."} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		got, err := parseMtime(text)
		if err != nil || text == "" {
			return
		}

		var seconds float64
		_, err = fmt.Sscanf(text+"\n", "%f\n", &seconds)
		if off := float64(got.UnixNano())/1e9 - seconds; err != nil || off < -1e-3 || off > 1e-3 {
			t.Errorf("parseMtime(%q) = %v", text, got)
		}
	})
}

func FuzzParseDestination(f *testing.F) {
	for _, seed := range []string{"/a b", "http://NAS:2452/a%2Fb", "//other/a", "nas:/a", "/a#b", "/5%", "http://u:p@nas/é"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if path, err := parseDestination(text, "nas:2452"); err == nil && !strings.HasPrefix(path, "/") {
			t.Errorf("parseDestination(%q) = %q", text, path)
		}

		want := "/photos/" + text
		if path, err := parseDestination("http://nas:2452"+encodePath(want), "nas:2452"); err != nil || path != want {
			t.Errorf("the href of %q leads to %q, %v", want, path, err)
		}
	})
}

func FuzzPrecondition(f *testing.F) {
	const etag = `"5-1f-2e"`
	for _, seed := range []string{"*", etag, "5-1f-2e", "W/" + etag, `"a", ` + etag, "JoplinIgnore-1", ",", `""`} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, list string) {
		match, err := precondition(http.Header{"If-Match": {list}})
		check(t, err)
		named := strings.Contains(list, "*") || strings.Contains(list, "5-1f-2e")
		if list != "" && (match("") || match(etag) && !named) {
			t.Errorf("If-Match: %q allows a file that it does not name", list)
		}

		noneMatch, err := precondition(http.Header{"If-None-Match": {list, etag}})
		check(t, err)
		if !noneMatch("") || noneMatch(etag) {
			t.Errorf("If-None-Match: %q, %s is wrong", list, etag)
		}
	})
}

func FuzzMultistatus(f *testing.F) {
	for _, seed := range []string{"a.jpg", "</D:href>&amp;", "]]>\r\n", "\x00\xff\uffff", "%2F+ "} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, name string) {
		var body strings.Builder
		writeMultistatus(bufio.NewWriter(&body), "/", foldersync.Info{IsDir: true}, []foldersync.Info{{Name: name}})

		resources := parseMultistatus(t, body.String())
		if path, err := url.PathUnescape(resources[1].Href); err != nil || path != "/"+name || len(resources) != 2 {
			t.Errorf("%q is listed as %+v", name, resources)
		}
	})
}

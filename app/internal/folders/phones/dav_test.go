package phones

import (
	"bufio"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"hearth/app/internal/folders/foldersync"
	"hearth/app/internal/folders/localrelay"
	"hearth/internal/testutil/waittest"
	"hearth/relay/admin/computer"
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
		Relay: localrelay.LocalRelay(h.data, h.t.TempDir()),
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
	t.Parallel()
	h := newHome(t)
	p := h.addPhone(computer.PhoneRequest{Name: "Ben", Dirs: []string{h.dir, h.addFolder("notes")}})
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
		{412, "PUT", "/photos/a.txt", "x", []string{"If-None-Match", "*"}},
		{412, "PUT", "/photos/a.txt", "x", []string{"If-None-Match", `"other", W/` + etag}},
		{412, "PUT", "/photos/a.txt", "x", []string{"If-Match", `"other"`}},
		{412, "PUT", "/photos/a.txt", "x", []string{"If-Match", "W/" + etag}},
		{412, "PUT", "/photos/new.txt", "x", []string{"If-Match", "*"}},
		{400, "PUT", "/photos/a.txt", "x", []string{"If", `(["other"])`}},
		{412, "DELETE", "/photos/a.txt", "", []string{"If-Unmodified-Since", "Mon, 12 Feb 2024 10:26:04 GMT"}},
		{412, "PUT", "/photos/a.txt", "x", []string{"If-Unmodified-Since", "Mon, 12 Feb 2024 10:26:04 GMT"}},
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
		{403, "PROPFIND", "/photos/", "", []string{"Depth", "2"}},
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
	t.Parallel()
	h := newHome(t)
	notes := h.addFolder("notes")
	second := joinSecond(h)
	p := h.addPhone(computer.PhoneRequest{Name: "Ben", Dirs: []string{h.dir, notes}})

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
	t.Parallel()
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
	t.Parallel()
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
	t.Parallel()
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

func TestDAVOddDatesCostNoUpload(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	for text, want := range map[string]time.Time{
		"0": time.Unix(0, 0), "-86400": time.Unix(-86400, 0),
		"1594328285310": time.Now(), "-62135596800": time.Now(), "NaN": time.Now(), "1.7E9": time.Now(),
	} {
		put := h.phone.dav(201, "PUT", "/photos/"+text, "photo", "X-OC-Mtime", text)
		got, err := http.ParseTime(h.phone.propfind("/photos/"+text, "0")[0].Modified)
		check(t, err)
		if got.Sub(want).Abs() > time.Hour || put.header.Get("X-OC-Mtime") != "accepted" {
			t.Errorf("%s: got %v after %v, want %v", text, got, put.header, want)
		}
	}
	awaitReplica(h, joinSecond(h))
}

func TestParseMtimeKeepsDistantDates(t *testing.T) {
	t.Parallel()
	for text, year := range map[string]int{"10413792000": 2300, "-11644473600.0": 1601} {
		if got, want := parseMtime(text), time.Date(year, 1, 1, 0, 0, 0, 0, time.UTC); !got.Equal(want) {
			t.Errorf("parseMtime(%q) = %v, want %v", text, got, want)
		}
	}
}

func TestDAVUnmodifiedSince(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	const header, date = "If-Unmodified-Since", "Mon, 12 Feb 2024 10:26:04 GMT"
	h.phone.dav(201, "PUT", "/photos/a.json", "first", header, date, "X-OC-Mtime", "1707733564.25")
	h.phone.dav(204, "PUT", "/photos/a.json", "second", header, date)
	h.phone.dav(412, "PUT", "/photos/a.json", "stale", header, date)
	h.phone.dav(204, "PUT", "/photos/a.json", "second", header, date, "If-Match", "*")
	h.phone.dav(204, "PUT", "/photos/a.json", "second", header, "Invalid Date", "X-OC-Mtime", "1707733564")

	// The file changes during the upload.
	conn := startPut(h, "/photos/a.json", "Authorization: PASSWORD\r\nExpect: 100-continue\r\nContent-Length: 5\r\n"+header+": "+date)
	readResponse(t, conn, 100)
	h.write("a.json", "from the computer")
	io.WriteString(conn, "stale")
	readResponse(t, conn, 412)
}

func TestDAVInfiniteDepth(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	h.addPhone(computer.PhoneRequest{Name: "Ben", Dirs: []string{h.addFolder("notes")}})
	h.stops[h.dir]()
	h.write("a/b c/d.txt", "d")
	h.write("e.txt", "e")
	h.sync(h.dir, "photos")
	h.stops[h.dir]()

	wantHrefs(t, h.phone.propfind("/Photos/a", ""), "/Photos/a/", "/Photos/a/b%20c/", "/Photos/a/b%20c/d.txt")
	wantHrefs(t, h.phone.propfind("/", "Infinity"), "/", "/photos/", "/photos/a/", "/photos/e.txt", "/photos/a/b%20c/", "/photos/a/b%20c/d.txt")

	reg, err := h.server.reload()
	check(t, err)
	anna := reg.named("Anna")
	r := &request{Request: h.phone.request("PROPFIND", "/", nil), server: h.server, registry: reg, phone: anna, folders: reg.foldersOf(anna)}
	for limit, want := range map[int]error{4: errDepth, 5: nil} {
		if _, err := listTree(r, limit); !errors.Is(err, want) {
			t.Errorf("limit %d: got %v, want %v", limit, err, want)
		}
	}
	if _, err := appendMembers(nil, r, "photos/gone"); !errors.Is(err, errTreeChanged) {
		t.Errorf("a directory that has gone: %v", err)
	}

	// An app would delete the files that a partial tree lacks.
	h.write(".hearthignore.local", "/a/b c\n")
	h.phone.dav(503, "PROPFIND", "/", "")
	h.awaitKind(computer.PhoneFilesLeftOff)
}

package phones

import (
	"fmt"
	"io"
	"net/http/httputil"
	"strings"
	"testing"

	"hearth/relay/admin/computer"
)

// These tests send the requests of phone apps, as their source code or their users' logs show them.

func propfindBody(properties string) string {
	return `<?xml version="1.0"?><d:propfind xmlns:d="DAV:" xmlns:oc="http://owncloud.org/ns"><d:prop>` + properties + `</d:prop></d:propfind>`
}

func TestJoplinRequests(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	second := joinSecond(h)
	send := func(status int, method, path, body string, header ...string) response {
		t.Helper()
		return h.phone.dav(status, method, "/photos/"+path, body, append(header, "If-None-Match", "JoplinIgnore-45661")...)
	}
	query := propfindBody("<d:getlastmodified/><d:resourcetype/>")

	send(404, "PROPFIND", "info.json", query, "Depth", "0")
	send(201, "MKCOL", ".resource/", "")
	send(405, "MKCOL", ".resource/", "")
	send(201, "PUT", "0a1b.md", "first", "Content-Type", "text/plain")
	awaitReplica(h, second)

	send(204, "PUT", "0a1b.md", "second", "Content-Type", "text/plain")
	wantHrefs(t, parseMultistatus(t, send(207, "PROPFIND", "", query, "Depth", "1").body), "/photos/", "/photos/.resource/", "/photos/0a1b.md")
	awaitReplica(h, second)

	send(201, "MOVE", "0a1b.md", "", "Destination", h.url+"/photos/.resource/0a1b", "Overwrite", "T")
	wantContents(t, h.dir, map[string]string{".resource/": "", ".resource/0a1b": "second"})
	send(204, "DELETE", ".resource/0a1b", "")
}

func TestRemotelySaveRequests(t *testing.T) {
	t.Parallel()
	p := newHome(t).phone
	const accept = "text/plain,application/xml" // it also sends this as Content-Type

	p.dav(404, "PROPFIND", "/photos/My%20vault/", "", "Depth", "0", "Content-Type", accept)
	p.dav(201, "MKCOL", "/photos/My%20vault/", "", "Content-Type", "application/xml")
	if got := p.dav(200, "OPTIONS", "/photos/My%20vault/", "").header; got.Get("DAV") != "1" || !strings.Contains(got.Get("Allow"), "MKCOL") {
		t.Errorf("OPTIONS: %v", got)
	}

	p.dav(201, "MKCOL", "/photos/My%20vault/.obsidian/", "", "Content-Type", "application/xml")
	p.dav(201, "PUT", "/photos/My%20vault/To%20do.md", "milk", "Content-Type", "application/octet-stream")
	wantHrefs(t, p.propfind("/photos/My%20vault", "1"), "/photos/My%20vault/", "/photos/My%20vault/.obsidian/", "/photos/My%20vault/To%20do.md")
}

func TestKeePassiumRequests(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	p := h.addPhone(computer.PhoneRequest{Name: "iPhone", Dirs: []string{h.dir}})
	h.write("!first.kdbx", "old")

	listing := p.dav(207, "PROPFIND", "/photos/", propfindBody("<d:resourcetype />"), "Depth", "1", "Content-Type", "application/x-www-form-urlencoded")
	wantHrefs(t, parseMultistatus(t, listing.body), "/photos/", "/photos/%21first.kdbx")

	before := p.dav(200, "HEAD", "/photos/%21first.kdbx", "").header
	saved := p.dav(204, "PUT", "/photos/%21first.kdbx", "new").header
	after := p.dav(200, "HEAD", "/photos/%21first.kdbx", "").header
	if after.Get("ETag") == before.Get("ETag") || after.Get("ETag") != saved.Get("ETag") {
		t.Errorf("ETags: %q before, %q from PUT, %q after", before.Get("ETag"), saved.Get("ETag"), after.Get("ETag"))
	}
	if after.Get("Content-Length") != "3" || after.Get("Last-Modified") == "" {
		t.Errorf("HEAD: %v", after)
	}
}

func TestKeepass2AndroidRequests(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	h.write("My keys.kdbx", "old")
	awaitReplica(h, joinSecond(h))

	// It sends the whole database before it reads the challenge.
	const temp = "/photos/My%20keys.tmp.12345678.kdbx"
	database := strings.Repeat("secret", 2<<20)
	for _, try := range []struct {
		header string
		status int
	}{{"", 401}, {"\r\nAuthorization: PASSWORD", 201}} {
		conn := startPut(h, temp, "Transfer-Encoding: chunked\r\nContent-Type: application/binary"+try.header)
		_, err := io.WriteString(httputil.NewChunkedWriter(conn), database)
		check(t, err)
		fmt.Fprint(conn, "0\r\n\r\n")

		challenge := readResponse(t, conn, try.status).Header.Get("WWW-Authenticate")
		if try.status == 401 && !strings.HasPrefix(challenge, "Basic realm=") {
			t.Errorf("challenge = %q", challenge)
		}
	}

	h.phone.dav(207, "PROPFIND", "/photos/My%20keys.kdbx", propfindBody("<d:resourcetype/>"), "Depth", "0")
	h.phone.dav(204, "DELETE", "/photos/My%20keys.kdbx", "")
	h.phone.dav(201, "MOVE", temp, "", "Destination", h.url+"/photos/My keys.kdbx", "Overwrite", "T")
	if got := contentsOf(h.dir); len(got) != 1 || got["My keys.kdbx"] != database {
		t.Errorf("%d files, and %d bytes in the database", len(got), len(got["My keys.kdbx"]))
	}
}

func TestFolderSyncRequests(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	second := joinSecond(h)
	p := h.addPhone(computer.PhoneRequest{Name: "Android", Dirs: []string{h.dir}})

	for _, save := range []struct {
		content string
		status  int
	}{{"photo", 201}, {"edited", 204}} {
		p.dav(201, "PUT", "/photos/IMG_1.jpg.tacitpart", save.content, "X-Oc-Mtime", "1707733564", "Translate", "f", "Content-Type", "image/jpeg")
		p.dav(save.status, "MOVE", "/photos/IMG_1.jpg.tacitpart", "", "Destination", p.url+"/photos/IMG_1.jpg")
		awaitReplica(h, second)
	}

	wantContents(t, second, map[string]string{"IMG_1.jpg": "edited"})
	if got := p.propfind("/photos/IMG_1.jpg", "0")[0].Modified; got != "Mon, 12 Feb 2024 10:26:04 GMT" {
		t.Errorf("date = %s", got)
	}
}

func TestPhotoSyncRequests(t *testing.T) {
	t.Parallel()
	p := newHome(t).phone
	wantHrefs(t, p.propfind("/", "0"), "/")
	wantHrefs(t, p.propfind("/", "1"), "/", "/photos/")

	p.dav(201, "MKCOL", "/photos/2024/", "")
	put := p.dav(201, "PUT", "/photos/2024/IMG_1.HEIC", "photo", "Expect", "100-continue")
	if got := p.propfind("/photos/2024/IMG_1.HEIC", "0")[0]; got.Modified == "" || got.Size != 5 || put.header.Get("X-OC-Mtime") != "" {
		t.Errorf("file = %+v, after %v", got, put.header)
	}
}

func TestRoundSyncRequests(t *testing.T) {
	t.Parallel()
	p := newHome(t).phone
	p.dav(405, "MKCOL", "/photos/", "")

	put := p.dav(201, "PUT", "/photos/IMG_1.jpg", "photo", "X-OC-Mtime", "1707733564.000000", "OC-Checksum", "SHA1:eeb35d331bddcddfdbb0a6d16f64120bb01356fd")
	if put.header.Get("X-OC-Mtime") != "accepted" {
		t.Errorf("PUT: %v", put.header)
	}

	listing := p.dav(207, "PROPFIND", "/photos/IMG_1.jpg", propfindBody("<d:getlastmodified/><oc:checksums/>"), "Depth", "1")
	if got := parseMultistatus(t, listing.body); len(got) != 1 || got[0].Modified != "Mon, 12 Feb 2024 10:26:04 GMT" {
		t.Errorf("listing = %+v", got)
	}
}

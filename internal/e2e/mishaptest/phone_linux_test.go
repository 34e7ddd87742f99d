package mishaptest

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"path"
	"slices"
	"strings"
	"time"
)

// phoneSettings let a computer serve phones on a free port.
const phoneSettings = `{"interfaces": ["lo"], "phone_listen": "127.0.0.1:0"}`

// phone is a WebDAV app with access to one computer's folder.
type phone struct {
	h                   *household
	c                   *computer
	URL, User, Password string // URL is the folder's, with a final slash
}

// usePhone lets a phone replace and delete files, of which some are not in the history. The
// desktop syncs meanwhile; the laptop's folder is paused.
func (h *household) usePhone(c *computer) {
	if r := h.sync(c); !r.ok {
		return
	}

	p, stop := h.connectPhone(c)
	dir := h.anyDir(c)
	p.send("MKCOL", dir, nil)

	album := dir + "/" + h.newName("album")
	p.must("MKCOL", album, nil)
	p.put(album + "/first")
	p.put(album + "/second")
	p.put(album + "/first")

	for i, name := range p.intactFiles(4) {
		h.discard(c, name)
		switch i {
		case 0:
			p.put(name)
		case 1:
			p.must("COPY", album+"/first", nil, "Destination", p.URL+name)
		case 2:
			p.must("MOVE", album+"/second", nil, "Destination", p.URL+name)
		case 3:
			p.must("DELETE", name, nil)
		}
	}

	p.put(album + "/third")
	p.must("DELETE", album, nil)
	stop()
	h.sync(c)
	h.auditRelay()
}

// connectPhone runs "sync --all" and adds a phone, until stop is called.
func (h *household) connectPhone(c *computer) (p *phone, stop func()) {
	if c == h.laptop {
		h.writeFile(c.data+"/folders.json", fmt.Appendf(nil, `[{"dir": %q, "stream": %q, "paused": true}]`, h.path(c.dir), h.stream))
	}
	h.run("phones", "add", "phone", c.dir, "--http", "--data", c.data)

	var output bytes.Buffer
	cmd := h.command(context.Background(), "sync", "--all", "--data", c.data)
	cmd.Stdout = &output
	cmd.Stderr = &output
	h.check(cmd.Start())

	// It ends as the relay does.
	server := &relay{cmd: cmd}
	h.t.Cleanup(server.stop)

	p = &phone{h: h, c: c}
	for deadline := time.Now().Add(commandTimeout); !p.connect(); time.Sleep(200 * time.Millisecond) {
		if time.Now().After(deadline) {
			server.stop()
			h.t.Fatalf("%s does not serve the phone:\n%s", c.dir, &output)
		}
	}

	return p, func() {
		server.stop()
		h.note("hearth sync --all\n%s", &output)
		h.run("phones", "revoke", "phone", "--data", c.data)
		h.check(os.RemoveAll(h.path(c.data, "folders.json")))
	}
}

// connect gets a password and the folder's address, and reports whether the computer serves it.
func (p *phone) connect() bool {
	r := p.h.quietly("phones", "password", "phone", "--json", "--data", p.c.data)
	p.h.check(json.Unmarshal([]byte(r.stdout), p))

	status, body := p.send("PROPFIND", "", nil, "Depth", "1")
	if status != http.StatusMultiStatus {
		return false
	}

	folder := body[strings.LastIndex(body, "href>/")+len("href>/"):]
	folder, _, _ = strings.Cut(folder, "<")
	p.URL += folder
	return true
}

// intactFiles returns at most n files from before the phone's album whose content no flipped bit has hit.
func (p *phone) intactFiles(n int) []string {
	h := p.h
	files := h.read(p.c.dir)
	maps.DeleteFunc(files, func(name string, c content) bool {
		return h.damaged[c] || h.forgiven[c] || strings.Contains(name, "/album")
	})

	names := slices.Sorted(maps.Keys(files))
	h.rand.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
	names = slices.DeleteFunc(names, p.c.leavesOff) // a purged file stays there, but is not served
	return names[:min(n, len(names))]
}

func (p *phone) put(name string) {
	data := p.h.newContent(path.Join(p.c.dir, name))
	p.must("PUT", name, data)
}

// must sends a request that must succeed. Whatever it removes must be on the relay.
func (p *phone) must(method, name string, data []byte, header ...string) {
	p.h.watchFiles(func() {
		status, body := p.send(method, name, data, header...)
		if status == http.StatusServiceUnavailable && method == "PUT" { // the sync's first scan has deleted the upload
			status, body = p.send(method, name, data, header...)
		}
		if status/100 != 2 {
			p.h.t.Fatalf("%s %s: %d %s", method, name, status, body)
		}
	})
}

// send returns the status 0 if nothing listens.
func (p *phone) send(method, name string, data []byte, header ...string) (status int, body string) {
	req, err := http.NewRequestWithContext(p.h.t.Context(), method, p.URL+escapePath(name), bytes.NewReader(data))
	p.h.check(err)
	req.SetBasicAuth(p.User, p.Password)
	req.Close = true
	if len(header) > 0 {
		req.Header.Set(header[0], escapePath(header[1]))
	}

	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return 0, err.Error()
	}
	defer resp.Body.Close()

	text, err := io.ReadAll(resp.Body)
	p.h.check(err)
	p.h.note("phone: %s %s %s: %d", method, name, header, resp.StatusCode)
	return resp.StatusCode, string(text)
}

// escapePath escapes the characters of a conflict copy's name.
var escapePath = strings.NewReplacer(" ", "%20", "#", "%23").Replace

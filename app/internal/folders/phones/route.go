package phones

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"slices"
	"strings"

	"hearth/app/internal/folders/foldersync"
	"hearth/relay/guard"
	"hearth/relay/httpkit"
)

const (
	ownPrefix    = "/.hearth/" // no folder's name starts with a dot
	pairPath     = ownPrefix + "pair"
	passwordPath = ownPrefix + "password"
	pingPath     = ownPrefix + "ping"
)

// refusal is an error with its status, and a text for people.
type refusal struct {
	status  int
	message string
}

func (r *refusal) Error() string { return r.message }

var (
	errStopping  = &refusal{http.StatusServiceUnavailable, "The computer is not serving phones at the moment."}
	errForeign   = &refusal{http.StatusForbidden, "Requests from other sites, through proxies or for other host names are refused. Open the address that the computer shows."}
	errReadOnly  = &refusal{http.StatusForbidden, "This phone may only read."}
	errBadPath   = &refusal{http.StatusBadRequest, "The path is not valid."}
	errNotSynced = &refusal{http.StatusServiceUnavailable, "This folder is no longer synced on the computer."}
)

func refuse(w http.ResponseWriter, r *http.Request, err error) {
	if httpkit.Disconnected(r, err) {
		return // the phone has left, and neither the folder nor the disk is at fault
	}

	refused, ok := errors.AsType[*refusal](err)
	if !ok {
		refused = new(refusal)
		refused.status, refused.message = statusOf(err)
	}
	serveErrorPage(w, r, refused.status, refused.message)
}

// request is an authenticated request. Its context ends when its phone is revoked or loses a right.
type request struct {
	*http.Request
	target // of the URL; zero for "/" and the paths under /.hearth/

	server   *Server
	registry *registry
	phone    *phone
	folders  []folder // the phone's, in display order
	secure   bool     // over TLS
	byCookie bool     // otherwise by password

	seen *foldersync.Seen // of the password; nil for a cookie, because the page replaces no file
}

// target is a path in one of a phone's folders.
type target struct {
	folder folder
	root   string             // the path element that selected the folder, as sent
	files  *foldersync.Served // nil for "/"
	path   string             // as sent, without a slash at either end; "." is the folder's root
}

// locate resolves a decoded URL path. Apps that join paths carelessly send doubled slashes.
func (r *request) locate(urlPath string) (target, error) {
	elements := strings.FieldsFunc(urlPath, func(c rune) bool { return c == '/' })
	elements = slices.DeleteFunc(elements, func(e string) bool { return e == "." })
	if slices.Contains(elements, "..") {
		return target{}, errBadPath
	}
	if len(elements) == 0 {
		return target{}, nil
	}

	f := r.registry.lookup(elements[0])
	if !slices.Contains(r.folders, f) {
		return target{}, r.unknownFolder()
	}
	dir := f.dir(r.server.data)
	if dir == "" {
		return target{}, errNotSynced
	}

	path := cmp.Or(strings.Join(elements[1:], "/"), ".")
	return target{folder: f, root: elements[0], files: foldersync.Serve(r.server.data, dir), path: path}, nil
}

// unknownFolder returns a refusal that is not 404, after which apps delete their copies.
func (r *request) unknownFolder() error {
	var paths []string
	for _, name := range r.registry.appNames(r.folders) {
		paths = append(paths, "/"+name+"/")
	}
	return &refusal{http.StatusForbidden, "This phone has no such folder, only " + strings.Join(paths, ", ")}
}

// handler checks Host and Origin, and then calls admit.
func (l *listener) handler(checks *guard.Guard) http.Handler {
	admit := func(w http.ResponseWriter, r *http.Request) {
		if err := l.admit(w, r); err != nil {
			discardSlice(r)
			refuse(w, r, err)
		}
	}
	guarded := checks.Handler(http.HandlerFunc(admit), func(w http.ResponseWriter, r *http.Request, _ error) { refuse(w, r, errForeign) })

	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		// Links, shortcuts and scanner apps open the page from another site, which cannot read the
		// response. The page at an IP address tests the local name with a ping.
		topLevel := r.Header.Get("Sec-Fetch-Dest") == "document"
		if r.Method == http.MethodGet && (topLevel || r.URL.Path == pingPath) {
			r.Header.Del("Sec-Fetch-Site")
		}
		guarded.ServeHTTP(w, r)
	})
}

// admit answers the routes that need no secret, and authenticates the others.
func (l *listener) admit(w http.ResponseWriter, r *http.Request) error {
	if !l.gate.Enter() {
		return errStopping
	}
	defer l.gate.Leave()

	if serveAsset(w, r) { // the page of a refusal needs them too
		return nil
	}

	reg, err := l.server.reload()
	switch {
	case err != nil:
		return errStopping
	case len(reg.Phones) == 0 || !l.serves(r):
		return errNotConnected
	case r.TLS == nil && reg.find(func(p *phone) bool { return p.HTTP }) == nil:
		return reg.refusePlainHTTP(r)
	case r.Method == http.MethodPost && r.URL.Path == pairPath:
		return l.pair(w, r, reg)
	case r.Method == http.MethodGet && r.URL.Path == pingPath:
		l.servePing(w, r)
		return nil
	case isRead(r) && r.URL.Path == pairPath:
		l.servePairingPage(w, r, reg)
		return nil
	}

	p, cookie := reg.authenticate(r)
	if p == nil {
		challenge(w, r)
		return refuseUnknown(r)
	}
	if r.TLS == nil && !p.HTTP {
		return errPlainHTTP
	}

	g, ok := l.server.enter(p)
	if !ok {
		return errStopping
	}
	ctx, cancel := context.WithCancel(r.Context())
	defer cancel()

	stop := context.AfterFunc(g.ctx, func() {
		cancel()
		disconnect(ctx)
	})
	defer stop()

	if cookie != "" && strings.HasSuffix(r.URL.Path, "/") {
		setCookie(w, r, cookie)
	}
	return l.route(w, &request{
		Request: r.WithContext(ctx), server: l.server, registry: reg, phone: p, folders: reg.foldersOf(p),
		secure: r.TLS != nil, byCookie: cookie != "", seen: l.server.seenBy(g, r),
	})
}

// disconnect closes the connection of a request, without waiting to send a TLS alert.
func disconnect(ctx context.Context) {
	conn := ctx.Value(connKey{}).(net.Conn)
	if secure, ok := conn.(*tls.Conn); ok {
		conn = secure.NetConn()
	}
	_ = conn.Close()
}

// isWrite reports whether r can change anything.
func isWrite(r *http.Request) bool {
	return !isRead(r) && r.Method != http.MethodOptions && r.Method != "PROPFIND"
}

// route calls the handler for r. [http.ServeMux] would redirect, which WebDAV apps do not follow.
func (l *listener) route(w http.ResponseWriter, r *request) (err error) {
	switch {
	case r.Method == http.MethodPost && r.URL.Path == passwordPath:
		return l.newPassword(w, r)
	case r.phone.ReadOnly && isWrite(r.Request):
		return errReadOnly
	case strings.HasPrefix(r.URL.Path, ownPrefix):
		l.page.servePage(w, r)
		return nil
	}

	if r.target, err = r.locate(r.URL.Path); err != nil {
		return err
	}
	if !isRead(r.Request) {
		serveDAV(w, r)
		return nil
	}

	if r.files != nil {
		info, err := r.files.Stat(r.path)
		if err != nil {
			return err
		}
		if !info.IsDir {
			serveFile(w, r)
			return nil
		}
	}
	l.page.serveDirectory(w, r)
	return nil
}

package link

import (
	"bytes"
	"cmp"
	"context"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/http/httputil"
	"net/url"
	"runtime"
	"strings"
	"time"

	"hearth/app/internal/attach"
	"hearth/internal/base/cause"
	"hearth/internal/base/version"
	"hearth/internal/base/wake"
	"hearth/internal/connect/certs"
	"hearth/internal/connect/localuser"
	"hearth/relay/access"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/adminhttp"
	"hearth/relay/automation/eventhttp"
	"hearth/relay/guard"
	"hearth/relay/protocol"
)

const noAdminKey = `this computer is not an administrator, and was paired by an older version: ` +
	`update the relay, run "hearth pair --admin" there, and pair this computer again`

// serveHTTP handles a request that has passed the guard.
func (l *Link) serveHTTP(w http.ResponseWriter, r *http.Request) {
	if guard.IsForeign(r) {
		l.serveForeign(w, r)
		return
	}

	if w.Header().Get("Access-Control-Allow-Origin") != "" {
		w.Header().Set("Access-Control-Expose-Headers", "*") // the relay does not see the origin
	}
	c := l.saved.Load()
	if r.URL.Path == "/health" {
		w.Header().Set(attach.UpstreamHeader, c.upstream())
	}

	authorization := r.Header.Values("Authorization")
	keyless := len(authorization) == 0
	command := hasToken(r, l.token)
	adminPath := strings.HasPrefix(r.URL.Path, adminhttp.Prefix)
	asAdmin := command && adminPath || hasToken(r, l.adminToken)
	switch {
	case command && r.URL.Path == attach.LinkStatePath:
		l.recheckIfUnreachable()
		everyAccount := l.localUsers.Unenforced() && !l.requireKeys
		sendJSON(w, http.StatusOK, attach.LinkState{LinkState: l.State(), Report: l.DeviceStatus(), EveryAccount: everyAccount})
		return
	case adminPath && !asAdmin:
		refuse(w, r, protocol.Forbidden, "the link's owner token is required: find it in run.json in the data folder")
		return
	case r.URL.Path == admin.DevicePath && r.Method != http.MethodGet:
		refuse(w, r, protocol.Forbidden, `a link does not pass on a revocation: use Disconnect or "hearth link --disconnect"`)
		return
	case strings.HasPrefix(r.URL.Path, admin.HookPrefix):
		authorization = nil // the token in the path is the credential
	case keyless && l.requireKeys && r.URL.Path != "/health":
		refuse(w, r, protocol.Unauthorized, `this link requires a key in the header "Authorization: Bearer KEY": get it with "hearth link --print-key"`)
		return
	case keyless && !access.Anonymous(r).Loopback:
		refuse(w, r, protocol.Forbidden, "this link lends its key to local apps only: use 127.0.0.1, or pair the other computer")
		return
	case asAdmin && c.AdminKey == "":
		refuse(w, r, protocol.Forbidden, noAdminKey)
		return
	case asAdmin:
		authorization = []string{"Bearer " + c.AdminKey}
	case command:
		authorization = []string{"Bearer " + c.Key}
	case keyless:
		if err := l.checkLocalUser(r); err != nil {
			l.reportLocalUser(err)
			refuse(w, r, protocol.Unauthorized, cause.Text(err))
			return
		}
		authorization = []string{"Bearer " + c.Key}
	}
	if command && r.Header.Get(access.SpaceHeader) == access.DefaultSpace {
		r.Header.Del(access.SpaceHeader) // commands always send it, but the key decides the space
	}

	<-l.checked
	switch s := l.status.Load(); {
	case s.Status == computer.LinkConnected:
		l.forward(w, r, s, authorization)
	case s.Status == computer.LinkRevoked && (command || asAdmin):
		// Commands take unauthorized to mean a restart, and would retry forever.
		refuse(w, r, protocol.Forbidden, s.Message)
	case s.Status == computer.LinkRevoked:
		refuse(w, r, protocol.Unauthorized, s.Message)
	default:
		l.recheckIfUnreachable()
		refuse(w, r, protocol.Busy, cmp.Or(s.Message, "the link is stopping"))
	}
}

// checkLocalUser returns why the account behind r may not borrow the link's key, or nil. Every
// account may monitor the relay.
func (l *Link) checkLocalUser(r *http.Request) error {
	if r.URL.Path == "/health" || r.URL.Path == "/metrics" {
		return nil
	}
	return l.localUsers.Check(r)
}

// reportLocalUser logs an error of checkLocalUser, and lets the next probe name the account to the relay.
func (l *Link) reportLocalUser(err error) {
	l.log.Info("refusal", "code", protocol.Unauthorized, "error", err)

	refused, isNamed := errors.AsType[*localuser.RefusedError](err)
	if u := l.status.Load().upstream; isNamed && u != nil {
		u.refusedUser.Store(&refused.Name)
	}
}

func hasToken(r *http.Request, token string) bool {
	values := r.Header.Values("Authorization")
	return len(values) == 1 && subtle.ConstantTimeCompare([]byte(values[0]), []byte("Bearer "+token)) == 1
}

// isHookSender reports whether a program calls a hook. Only the relay can check the token, so
// browsers, which always name a language, must still pass the Host check.
func isHookSender(r *http.Request) bool {
	return strings.HasPrefix(r.URL.Path, admin.HookPrefix) && r.Header["Accept-Language"] == nil
}

func (l *Link) recheckIfUnreachable() {
	if l.State().Status == computer.LinkUnreachable {
		wake.Signal(l.recheck)
	}
}

// forward proxies a request to the relay. It never repeats a write.
func (l *Link) forward(w http.ResponseWriter, r *http.Request, s *status, authorization []string) {
	// The guard's deadlines would cut off slow uploads and event streams. The relay applies
	// its own. An error means that the client has disconnected.
	control := http.NewResponseController(w)
	_ = control.SetReadDeadline(time.Time{})
	_ = control.SetWriteDeadline(time.Time{})

	s.upstream.active.Add(1)
	defer s.upstream.active.Add(-1)

	ctx, cancel := context.WithCancel(r.Context())
	defer cancel()
	defer context.AfterFunc(s.upstream.ctx, cancel)()
	if r.ContentLength > largeBody {
		ctx = watchUpload(ctx)
	}

	proxy := httputil.ReverseProxy{
		Transport: s.upstream.requests, BufferPool: &buffers, ErrorLog: l.server.ErrorLog,
		Rewrite: func(p *httputil.ProxyRequest) { rewrite(p, authorization) },
		ModifyResponse: func(resp *http.Response) error {
			if resp.StatusCode == http.StatusUnauthorized {
				wake.Signal(l.recheck)
			}
			if resp.ContentLength > largeBody {
				resp.Body = fillingBody{resp.Body}
			}
			for name := range w.Header() { // the relay's guard sets the same headers
				resp.Header.Del(name)
			}
			if r.Method == http.MethodPost && r.URL.Path == adminhttp.Prefix+"hooks" && resp.StatusCode == http.StatusOK {
				return localizeHook(resp, s.URL)
			}
			return nil
		},
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, err error) {
			if r.Context().Err() != nil {
				return // the app has left, or the link is closing: the relay is not at fault
			}

			wake.Signal(l.recheck)
			message := unreachable(runtime.GOOS, s.LinkState, err).Message
			if guard.IsForeign(r) {
				message = unreachableForPage
			}
			if !cause.Has[dialError](err) && !isRead(r) {
				message += "; the request may have been applied"
			}
			refuse(w, r, protocol.Busy, message)
		},
	}
	proxy.ServeHTTP(w, r.WithContext(ctx))
}

// isRead reports whether r changes nothing on the relay.
func isRead(r *http.Request) bool {
	if r.Method == http.MethodGet || r.Method == http.MethodHead {
		return true
	}
	return adminhttp.IsReadOnly(r) || eventhttp.IsDryRun(r)
}

// localizeHook replaces the relay's loopback URL of a new hook with the link's, which serves
// the senders on this computer.
func localizeHook(resp *http.Response, linkURL string) error {
	defer resp.Body.Close()
	var hook admin.NewHook
	if err := json.NewDecoder(io.LimitReader(resp.Body, maxHookBytes)).Decode(&hook); err != nil {
		return err
	}

	_, token, _ := strings.Cut(hook.LocalURL, admin.HookPrefix)
	local := linkURL + admin.HookPrefix + token
	if hook.URL == hook.LocalURL {
		hook.URL = local
	}
	hook.LocalURL = local

	body, err := json.Marshal(hook)
	resp.Body = io.NopCloser(bytes.NewReader(body))
	resp.Header.Del("Content-Length")
	return err
}

// maxHookBytes limits the description of a new hook, whose request has at most 4 KiB.
const maxHookBytes = 64 << 10

// rewrite addresses a request to the relay. The guard has already refused requests with
// forwarding headers.
func rewrite(p *httputil.ProxyRequest, authorization []string) {
	p.Out.Host = certs.IdentityName
	p.Out.URL = &url.URL{
		Scheme: "https", Host: certs.IdentityName, Path: p.In.URL.Path, RawPath: p.In.URL.RawPath,
		RawQuery: p.In.URL.RawQuery, // ReverseProxy drops malformed parameters, which the relay must refuse
	}
	if p.Out.ContentLength > 0 {
		// The transport reads once more after the last byte. The server closes the body when the
		// response starts, and that read's error would cut off the response.
		p.Out.Body = io.NopCloser(io.LimitReader(p.Out.Body, p.Out.ContentLength))
	}
	p.Out.Header["Authorization"] = authorization
	if p.In.URL.Path == admin.DevicePath { // an app's request must not change what the relay shows
		p.Out.Header.Set(admin.VersionHeader, version.Current)
	}
	// Browsers send the cookies of every other server on localhost.
	for _, name := range []string{"Origin", "Sec-Fetch-Site", "Referer", "Cookie"} {
		p.Out.Header.Del(name)
	}
	if guard.IsForeign(p.In) {
		p.Out.Header.Set("Origin", foreignOrigin)
	}
}

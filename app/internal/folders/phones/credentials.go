package phones

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"time"
)

const (
	// cookieLifetime is the most that browsers allow. Each visit of a directory renews it.
	cookieLifetime = 400 * 24 * time.Hour

	maxPairBody    = 1 << 10  // bytes
	maxRefusedBody = 64 << 20 // bytes; a large password database
)

var (
	errNotConnected = &refusal{http.StatusUnauthorized, "On the computer, " + newCodeAdvice + ". If the phone was revoked, add it again."}
	errUnknown      = &refusal{http.StatusUnauthorized, "The password may be wrong. " + errNotConnected.message}
	errPlainHTTP    = &refusal{http.StatusForbidden, "This phone is not connected, or may not use plain HTTP. Use the address with https://, or allow HTTP for this phone on the computer."}
	errBadCode      = &refusal{http.StatusForbidden, "This code has been used or has expired. On the computer, " + newCodeAdvice + "."}
	errNeedsCookie  = &refusal{http.StatusForbidden, "Only the phone's browser can create a password."}
	errManySecrets  = &refusal{http.StatusConflict, fmt.Sprintf("This phone already has %d passwords. Revoke it and add it again.", maxSecrets)}
	errNotSaved     = &refusal{http.StatusServiceUnavailable, "The computer cannot save its list of phones. Its disk may be full."}
)

// newSecret returns at least 128 random bits, in characters that a phone's keyboard starts with.
func newSecret() string { return strings.ToLower(rand.Text()) }

// digest returns the stored form of a secret. A random secret needs no salt, and comparing
// digests reveals nothing through its timing.
func digest(secret string) string {
	sum := sha256.Sum256([]byte(secret))
	return hex.EncodeToString(sum[:])
}

// passwordDigest is like digest, but ignores the capitals and spaces that keyboards add.
func passwordDigest(typed string) string { return digest(strings.ToLower(strings.TrimSpace(typed))) }

func (p *phone) addPassword() (string, error) {
	if len(p.Passwords) >= maxSecrets {
		return "", errManySecrets
	}

	password := newSecret()
	p.Passwords = append(p.Passwords, digest(password))
	return password, nil
}

func cookieName(r *http.Request) string {
	if r.TLS != nil {
		return "__Host-hearth-phone"
	}
	return "hearth-phone"
}

func setCookie(w http.ResponseWriter, r *http.Request, secret string) {
	http.SetCookie(w, &http.Cookie{ //nolint:gosec // The owner may allow plain HTTP.
		Name: cookieName(r), Value: secret, Path: "/", MaxAge: int(cookieLifetime.Seconds()),
		Secure: r.TLS != nil, HttpOnly: true, SameSite: http.SameSiteLaxMode, // Strict hides it from links and home-screen shortcuts
	})
}

// authenticate returns the phone whose secret r carries, or nil. cookie is that secret, unless
// it is a password.
func (reg *registry) authenticate(r *http.Request) (_ *phone, cookie string) {
	if user, password, ok := r.BasicAuth(); ok {
		sum := passwordDigest(password)
		user = strings.TrimSpace(user)
		return reg.find(func(p *phone) bool { return slices.Contains(p.Passwords, sum) && strings.EqualFold(p.user(), user) }), ""
	}

	c, err := r.Cookie(cookieName(r))
	if err != nil {
		return nil, ""
	}
	sum := digest(c.Value)
	return reg.find(func(p *phone) bool { return slices.Contains(p.Cookies, sum) }), c.Value
}

// isPaired reports whether r has a cookie that opens the page.
func (reg *registry) isPaired(r *http.Request) bool {
	p, cookie := reg.authenticate(r)
	if p == nil || cookie == "" {
		return false
	}
	return r.TLS != nil || p.HTTP
}

// refuseUnknown returns the refusal of a request that no phone has authenticated.
func refuseUnknown(r *http.Request) error {
	if _, _, hasPassword := r.BasicAuth(); hasPassword {
		return errUnknown
	}
	return errNotConnected
}

// refusePlainHTTP returns the refusal of a plain request while no phone may use HTTP. It does not
// send a revoked phone to https://, where it would be refused again.
func (reg *registry) refusePlainHTTP(r *http.Request) error {
	_, _, hasPassword := r.BasicAuth()
	p, cookie := reg.authenticate(r)
	if p == nil && (hasPassword || cookie != "") {
		return refuseUnknown(r)
	}
	return errPlainHTTP
}

// challenge asks an app for its password. A browser would show a dialog instead of the page that
// explains pairing.
func challenge(w http.ResponseWriter, r *http.Request) {
	_, noCookie := r.Cookie(cookieName(r))
	navigates := r.Method == http.MethodGet && strings.Contains(r.Header.Get("Accept"), "application/xhtml+xml")
	if noCookie == nil || navigates {
		return
	}
	w.Header().Set("WWW-Authenticate", `Basic realm="Hearth", charset="UTF-8"`)

	// Keepass2Android sends each upload once without a password, and reads the challenge only
	// after the whole body. The guard's read deadline limits the time.
	if r.Header.Get("Expect") == "" {
		_, _ = io.CopyN(io.Discard, r.Body, maxRefusedBody)
	}
}

// pair trades a code for a cookie. A paired browser may open its used code again, as from a bookmark.
func (l *listener) pair(w http.ResponseWriter, r *http.Request, reg *registry) error {
	r.Body = http.MaxBytesReader(w, r.Body, maxPairBody)
	sum := digest(r.PostFormValue("code"))
	hasCode := func(p *phone) bool { return p.Code == sum && time.Now().Before(p.CodeExpires) }

	switch p := reg.find(hasCode); {
	case p == nil && reg.isPaired(r):
		w.WriteHeader(http.StatusNoContent)
		return nil
	case p == nil:
		return errBadCode
	case r.TLS == nil && !p.HTTP:
		return errPlainHTTP
	}

	cookie := newSecret()
	err := l.editPhone(hasCode, errBadCode, func(p *phone) error {
		p.Code = ""
		p.CodeExpires = time.Time{}
		p.Cookies = append(p.Cookies, digest(cookie))
		p.Cookies = p.Cookies[max(0, len(p.Cookies)-maxSecrets):]
		return nil
	})
	if err != nil {
		return err
	}

	setCookie(w, r, cookie)
	w.WriteHeader(http.StatusNoContent)
	return nil
}

// newPassword answers with what a WebDAV app asks for.
func (l *listener) newPassword(w http.ResponseWriter, r *request) error {
	if !r.byCookie {
		return errNeedsCookie
	}

	var password string
	isCaller := func(p *phone) bool { return p.ID == r.phone.ID }
	err := l.editPhone(isCaller, errNotConnected, func(p *phone) (err error) {
		password, err = p.addPassword()
		return err
	})
	if err != nil {
		return err
	}

	login := map[string]string{
		"url":       l.directURL(r.Request, r.secure),
		"local_url": l.localURL(r.Request),
		"user":      r.phone.user(),
		"password":  password,
	}
	if r.secure && r.phone.HTTP {
		login["plain_url"] = l.directURL(r.Request, false)
	}

	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	_ = json.NewEncoder(w).Encode(login) // fails only if the phone has gone
	return nil
}

// editPhone changes the phone that matches, or returns missing. Every error is a refusal.
func (l *listener) editPhone(match func(*phone) bool, missing error, change func(*phone) error) error {
	_, err := l.server.edit(func(reg *registry) error {
		if p := reg.find(match); p != nil {
			return change(p)
		}
		return missing
	})
	if _, refused := errors.AsType[*refusal](err); err == nil || refused {
		return err
	}

	slog.Warn("cannot save a phone's new secret", "error", err)
	return errNotSaved
}

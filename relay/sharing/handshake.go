package sharing

import (
	"cmp"
	"crypto/tls"
	"errors"
	"net"
	"strings"

	"hearth/internal/base/cause"
	"hearth/internal/base/clock"
	"hearth/internal/connect/certs"
	"hearth/relay/httpkit"
)

// incompatibilities names what a hello lacks, by the text of the error. Package tls has no types for these errors.
var incompatibilities = []struct{ text, lacks string }{
	{"unsupported versions", "version"},
	{"no cipher suite", "cipher"},
	{"no key exchanges", "key exchange"},
	{"signature algorithms", "signature algorithm"},
	{"application protocols", "HTTP version"},
}

// unreadableAlert is the error for an alert from OpenSSL, which lacks the encryption that TLS 1.3 expects.
const unreadableAlert = "bad record MAC"

// Diagnose returns the likely cause and reason why a client sent no request after its TLS hello, or "" if that
// is normal. The reason quotes no input of the client, so a client cannot cause many different reasons.
func (c *Certificates) Diagnose(h httpkit.Handshake) (code cause.Code, reason string) {
	if h.ServerName == certs.IdentityName { // a search for a relay tries every candidate
		return "", ""
	}
	for _, i := range incompatibilities {
		if h.Err != nil && strings.Contains(h.Err.Error(), i.text) {
			return cause.Incompatible, "the client offered no supported " + i.lacks
		}
	}

	certificate, err := c.choose(&tls.ClientHelloInfo{ServerName: h.ServerName})
	if err != nil {
		return cause.NoCertificate, "the relay has no certificate: " + cause.Text(err)
	}

	var otherName string
	if certificate.Leaf.VerifyHostname(cmp.Or(h.ServerName, h.Local.WithZone("").String())) != nil {
		otherName = ", and the certificate is valid only for " + strings.Join(c.Names(), " and ")
		code = cause.OtherName
	}

	alert, rejected := receivedAlert(h.Err)
	switch {
	case h.Err == nil && otherName == "": // browsers open spare connections
		return "", ""
	case clock.Now().After(certificate.Leaf.NotAfter): // few clients name this cause in their alert
		return cause.NoCertificate, "the certificate from tls_cert has expired: renew it, or correct the relay's clock"
	case !rejected && otherName == "":
		return cause.Closed, "the client closed the connection"
	case !rejected:
		return cause.ClosedOtherName, "the client closed the connection" + otherName
	case h.Browser:
		return cause.Browser, "a browser rejected the certificate" + otherName
	case strings.Contains(alert, "expired"):
		return cause.CertificateAge, "the certificate is not valid at the client's time"
	case c.custom != nil && !strings.EqualFold(h.ServerName, c.host):
		return cmp.Or(code, cause.OwnCertificate), "the client rejected the certificate from tls_cert" + otherName
	}

	reason = "the client rejected the certificate" + otherName
	if ca, err := c.CA(); err == nil && ca.HasCriticalConstraints() {
		return cause.OldCA, reason + "; the relay's CA is too old for Mbed TLS"
	}
	return code, reason
}

// receivedAlert reports whether the client has aborted the handshake with an alert, and returns its text.
func receivedAlert(err error) (text string, ok bool) {
	op, ok := errors.AsType[*net.OpError](err)
	if !ok {
		return "", false
	}
	text = op.Err.Error()
	return text, op.Op == "remote error" || strings.Contains(text, unreadableAlert)
}

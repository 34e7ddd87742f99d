package hooks

import (
	"net/http"
	"strings"

	"hearth/internal/base/cause"
	"hearth/relay/access"
	"hearth/relay/automation"
	"hearth/relay/guard"
	"hearth/relay/protocol"
)

// checkTransport applies the network rules of access keys, with the exception that
// allowHTTP makes for the local network.
func (s *Handler) checkTransport(c access.Client, allowHTTP bool) error {
	switch {
	case c.Loopback:
		return nil
	case !c.Proxied && !s.options.OnNetwork():
		return cause.With(cause.LocalOnly, &access.ForbiddenError{Reason: "this relay accepts local senders only: its owner can share it with the network (--share)"})
	case c.Secure, s.options.IsOpen():
		return nil
	case !allowHTTP:
		return &automation.Rejection{
			Type:    automation.HTTPSRequired,
			Message: "this hook requires HTTPS from the network: use https://, or create a hook that allows plain HTTP (--allow-http)",
		}
	case s.options.IsPublic(c.Remote):
		return &automation.Rejection{Type: automation.HTTPSRequired, Message: "this hook accepts plain HTTP only from the local network: use https://"}
	}
	return nil
}

// checkBrowser refuses a GET that a browser may have sent without the user's intent.
//
// The guard checks Origin and Sec-Fetch-Site, but an image or link to a plain HTTP address
// on the network carries neither. A page can suppress Referer too, but not User-Agent or
// Accept-Language. Both are needed to recognize a browser: PowerShell claims to be Mozilla,
// and phone apps send their language.
func checkBrowser(h http.Header) error {
	checked := h.Get("Origin") != "" || h.Get("Sec-Fetch-Site") != ""
	browser := h.Get("Referer") != "" || strings.HasPrefix(h.Get("User-Agent"), "Mozilla/") && h["Accept-Language"] != nil
	prefetch := h.Get("Sec-Purpose") != ""
	if prefetch || browser && !checked {
		return &guard.RefusedError{
			Code:    protocol.OriginRefused,
			Message: "this browser request may come from another web page or a prefetch: use a program such as curl",
		}
	}
	return nil
}

package relay

import (
	"net/http"

	"hearth/relay/adminhttp"
	"hearth/relay/automation/eventhttp"
	"hearth/relay/automation/eventmcp"
	"hearth/relay/automation/hooks"
)

// IsWrite reports whether the relay carries out req even if its client leaves; see
// [hearth/relay/guard.Completion]. A link uses the same rule.
func IsWrite(req *http.Request) bool {
	switch {
	case hooks.Matches(req):
		return true // a GET publishes too
	case req.Method == http.MethodGet, req.Method == http.MethodHead:
		return false
	case isAdmin(req):
		return !adminhttp.IsReadOnly(req) && !adminhttp.IsSlow(req)
	case isAutomation(req):
		return !eventhttp.IsDryRun(req) && !eventhttp.IsClaim(req)
	case isMCP(req):
		return !eventmcp.IsReadOnly(req)
	}
	return true
}

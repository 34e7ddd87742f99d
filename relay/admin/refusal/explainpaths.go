package refusal

import (
	"slices"
	"strings"

	"hearth/internal/base/cause"
	"hearth/relay/admin"
	"hearth/relay/protocol"
)

// pathTemplates explains the mistakes that a request's path reveals. They have no code, because the
// code depends on which check the request fails first.
var pathTemplates = []template{
	{
		when: func(r admin.Refusal) bool {
			return strings.Contains(r.Path, "//") && (missesHook(r) || isUnknownPath(r))
		},
		title: "A client's URL has a second slash.",
		cause: "The path has two slashes in a row. Nothing was stored.",
		hint:  "Remove the second slash in the client's settings. If the client adds a slash itself, enter the path without its first slash.",
	},
	{
		when:  missesHook,
		title: "A sender used a wrong hook URL.",
		cause: "The path has a hook's token, but does not start with " + admin.HookPrefix + " and that token. Nothing was published.",
		hint:  "Correct the URL in the sender's settings.",
	},
	{
		when:  usesSSETransport,
		title: "An MCP client uses the old SSE transport.",
		cause: "Hearth does not serve that transport, so the client got no session.",
		hint:  "Set the client's transport to Streamable HTTP with the path /mcp, or make the client run “hearth mcp”.",
	},
}

func isUnknownPath(r admin.Refusal) bool {
	return r.Code == protocol.NotFound && r.Cause == cause.UnknownPath
}

// missesHook reports whether r was refused because a hook's token is in the wrong part of its path.
func missesHook(r admin.Refusal) bool {
	const maskedToken = "hook_…"
	misplaced := strings.Contains(r.Path, maskedToken) && !strings.HasPrefix(r.Path, admin.HookPrefix+maskedToken)
	codes := []protocol.Code{protocol.HostRefused, protocol.HTTPSRequired, protocol.Unauthorized, protocol.NotFound}
	return misplaced && r.Stream == "" && slices.Contains(codes, r.Code)
}

func usesSSETransport(r admin.Refusal) bool {
	switch strings.TrimSuffix(r.Path, "/") {
	case "/mcp":
		return r.Method == "GET" && r.Code == protocol.BadRequest //nolint:usestdlibvars // this package must not import net/http
	case "/sse", "/mcp/sse":
		return isUnknownPath(r)
	default:
		return false
	}
}

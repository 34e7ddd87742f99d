// Package eventmcp serves reflexr.v1 over the Model Context Protocol (docs/apps/mcp.md).
// Commands and reads are tools; runs are resources that support subscriptions.
//
// # Sessions
//
// The server uses sessions, because subscriptions to runs need them.
//
// The SDK's streamable transport identifies sessions by a generated ID. Each session is
// bound to the client that created it; other clients get "not found". A session expires
// after 30 idle minutes. Clients with an open event stream are pinged, and their replies
// count as activity. Clients often exit without closing their session, so a client at its
// session limit loses the least recently used one.
//
// A call is cancelled when its HTTP request ends. A command that is retried with the same
// command_id still runs once.
package eventmcp

// Package automation serves events, commands and subscriptions by the protocol reflexr.v1.
//
// The REST, WebSocket and MCP transports parse requests with the Decode functions and
// pass them to one [Service], so they all behave the same. Service methods return a
// *[Rejection] or a store error; [Reject] converts either for the client. The package
// does not depend on HTTP or SQL.
//
// The wire*.go files define the messages, and decode*.go parses them.
// The comments on wire types become the descriptions in package schemas. Run go generate
// there after changing them.
package automation

// Protocol is the name of the protocol, and of its WebSocket subprotocol
// (docs/protocol/events.md, "Following").
const Protocol = "reflexr.v1"

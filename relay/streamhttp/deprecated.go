package streamhttp

import "context"

// Close does nothing.
//
// Deprecated: Close the hub and call [net/http.Server.Shutdown], which waits for long polls
// like any other request.
func (*Handler) Close(context.Context) {}

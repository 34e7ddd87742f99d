package access

import "net/http"

// Stranger is the former name of [Anonymous].
//
// Deprecated: Use Anonymous.
func Stranger(r *http.Request) Client { return Anonymous(r) }

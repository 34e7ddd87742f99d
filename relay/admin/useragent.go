package admin

// AppendUserAgent is the User-Agent header of the writes of "hearth append". The relay lets no such
// write create a stream that a hook names. The header grants nothing.
const AppendUserAgent = "hearth-append"

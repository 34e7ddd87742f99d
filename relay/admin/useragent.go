package admin

// AppendUserAgent is the User-Agent header of the writes of "hearth append". The relay lets no such
// write create a stream that a hook names. The header grants nothing.
const AppendUserAgent = "hearth-append"

// CommandUserAgent is the User-Agent header of the other requests with which Hearth's commands use
// streams. On a linked computer they share the access key of its apps, but their reads say nothing
// about those apps. The header grants nothing.
const CommandUserAgent = "hearth-command"

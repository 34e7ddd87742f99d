package foldersync

import "time"

// clampedNanos returns a file's time in Unix nanoseconds, which cover September 1677 to April 2262.
// Any other time becomes the nearer limit, where [time.Time.UnixNano] would overflow.
func clampedNanos(t time.Time) int64 { return int64(t.Sub(time.Unix(0, 0))) }

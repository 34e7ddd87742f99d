package format

import (
	"github.com/dustin/go-humanize"
)

// SpeedLimit formats a limit in bytes per second, where 0 means none.
func SpeedLimit(n int64) string {
	if n == 0 {
		return "No limit"
	}
	return humanize.Bytes(uint64(n)) + "/s"
}

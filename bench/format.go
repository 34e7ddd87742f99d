package main

import (
	"strconv"
	"strings"
	"time"
)

// formatInt formats n with thousands separators.
func formatInt(n int) string { return formatFloat(float64(n), 0) }

// formatFloat formats value with thousands separators.
func formatFloat(value float64, decimals int) string {
	text := strconv.FormatFloat(value, 'f', decimals, 64)
	whole, rest, _ := strings.Cut(text, ".")
	for at := len(whole) - 3; at > 0 && whole[at-1] != '-'; at -= 3 {
		whole = whole[:at] + "," + whole[at:]
	}
	if rest != "" {
		rest = "." + rest
	}
	return whole + rest
}

// formatMillis formats d in milliseconds.
func formatMillis(d time.Duration) string { return formatFloat(d.Seconds()*1e3, 2) }

package format

import (
	"math/big"

	"github.com/dustin/go-humanize"
)

// Number formats n with thousands separators.
func Number[T int | uint32 | uint64](n T) string {
	return humanize.BigComma(new(big.Int).SetUint64(uint64(n)))
}

// Plural formats n with the singular or plural noun.
func Plural[T int | uint32 | uint64](n T, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return Number(n) + " " + many
}

// MaxCount is the largest number that CappedCount prints in full.
const MaxCount = 99

// CappedCount formats n, or "99+" if n exceeds MaxCount.
func CappedCount(n int) string {
	if n > MaxCount {
		return Number(MaxCount) + "+"
	}
	return Number(n)
}

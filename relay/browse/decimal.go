package browse

import (
	"bytes"
	"cmp"
	"fmt"
	"strconv"

	"hearth/internal/base/input"
)

// decimal is an exact number: sign × 0.digits × 10^exponent. A float64 would confuse IDs and
// timestamps beyond 2^53, and math/big would expand an exponent such as 1e999999.
type decimal struct {
	sign     int
	digits   []byte // without leading and trailing zeros; may contain the point
	exponent int64
}

// parseDecimal accepts the syntax of parseNumber, with an exponent of up to 32 bits. The result
// aliases text.
func parseDecimal(text []byte) (d decimal, ok bool) {
	text, negative := bytes.CutPrefix(bytes.TrimSpace(text), []byte("-"))
	if !negative && bytes.HasPrefix(text, []byte("+")) && !input.IsPhoneNumber(string(text)) {
		text = text[1:]
	}

	point := countDigits(text)
	end := point
	if end < len(text) && text[end] == '.' {
		end += 1 + countDigits(text[end+1:])
	}
	if point == 0 && end <= 1 {
		return decimal{}, false
	}

	if end < len(text) {
		if text[end]|caseBit != 'e' {
			return decimal{}, false
		}
		exponent, err := strconv.ParseInt(string(text[end+1:]), 10, 32)
		if err != nil {
			return decimal{}, false
		}
		d.exponent = exponent
	}

	start := 0
	for start < end && text[start] <= '0' { // a zero or the point
		start++
	}
	if start == end {
		return decimal{}, true
	}
	for text[end-1] <= '0' {
		end--
	}

	d.digits = text[start:end]
	d.exponent += int64(point - start)
	if start > point {
		d.exponent++
	}
	d.sign = 1
	if negative {
		d.sign = -1
	}
	return d, true
}

func countDigits(text []byte) (n int) {
	for n < len(text) && isDigit(text[n]) {
		n++
	}
	return n
}

// compare returns -1, 0 or 1 if d is less than, equal to or greater than other.
func (d decimal) compare(other decimal) int {
	if d.sign != other.sign {
		return cmp.Compare(d.sign, other.sign)
	}
	if d.exponent != other.exponent {
		return d.sign * cmp.Compare(d.exponent, other.exponent)
	}

	a, b := d.digits, other.digits
	for len(a) > 0 && len(b) > 0 {
		switch {
		case a[0] == '.':
			a = a[1:]
		case b[0] == '.':
			b = b[1:]
		case a[0] != b[0]:
			return d.sign * cmp.Compare(a[0], b[0])
		default:
			a, b = a[1:], b[1:]
		}
	}
	return d.sign * cmp.Compare(len(a), len(b))
}

// append appends the one spelling of d, which has an exponent only if it saves many zeros.
func (d decimal) append(dst []byte) []byte {
	const maxZeros = 20
	if d.sign == 0 {
		return append(dst, '0')
	}
	if d.sign < 0 {
		dst = append(dst, '-')
	}

	digits := bytes.ReplaceAll(d.digits, []byte("."), nil)
	count := int64(len(digits))
	switch {
	case d.exponent < -maxZeros || d.exponent > count+maxZeros:
		return fmt.Appendf(dst, "%se%d", digits, d.exponent-count)
	case d.exponent <= 0:
		dst = append(dst, "0."...)
		dst = append(dst, bytes.Repeat([]byte("0"), int(-d.exponent))...)
		return append(dst, digits...)
	case d.exponent < count:
		return fmt.Appendf(dst, "%s.%s", digits[:d.exponent], digits[d.exponent:])
	default:
		dst = append(dst, digits...)
		return append(dst, bytes.Repeat([]byte("0"), int(d.exponent-count))...)
	}
}

package input

import "strings"

// PlainNumber reports whether text is a JSON number without an exponent, such as "7" or "-21.5".
// That excludes names such as "007", "+49" and "12E4". It returns a whole number in its shortest
// form, so "0.00" and "-0" become "0". Other digits stay, because "1.10" can be a version.
func PlainNumber(text string) (number string, ok bool) {
	whole, fraction, hasPoint := strings.Cut(text, ".")
	digits := strings.TrimPrefix(whole, "-")
	hasLeadingZero := len(digits) > 1 && digits[0] == '0'
	if !isDigits(digits) || hasLeadingZero || hasPoint && !isDigits(fraction) {
		return "", false
	}

	switch {
	case strings.Trim(fraction, "0") != "":
		return text, true
	case digits == "0":
		return digits, true
	}
	return whole, true
}

func isDigits(text string) bool {
	return text != "" && !strings.ContainsFunc(text, func(r rune) bool { return r < '0' || r > '9' })
}

// phoneDigits is the length of the shortest international phone number.
const phoneDigits = 7

// IsPhoneNumber reports whether text is a plus sign and a whole number of seven or more digits.
// Such text is not a reading, whereas "+3.5" and "+21" are.
func IsPhoneNumber(text string) bool {
	digits, hasPlus := strings.CutPrefix(text, "+")
	return hasPlus && len(digits) >= phoneDigits && isDigits(digits)
}

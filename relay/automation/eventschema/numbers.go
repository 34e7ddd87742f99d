package eventschema

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
)

// ErrNumberLimit is returned for a number with too many digits or too large an exponent.
var ErrNumberLimit = errors.New("number is too large, too small or too precise to check")

// parse decodes valid JSON for the validator. It returns ErrNumberLimit for a number that
// is too costly to check.
func parse(text []byte) (doc any, err error) {
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	if err := d.Decode(&doc); err != nil {
		return nil, fmt.Errorf("decode JSON: %w", err)
	}
	return doc, checkNumbers(doc)
}

const (
	// maxDigits limits the length of a number, because exact arithmetic on longer ones is
	// slow.
	maxDigits = 400

	// maxExponent limits a number's absolute exponent to slightly more than float64
	// allows.
	maxExponent = 400
)

// checkNumbers applies maxDigits and maxExponent to every number in v.
func checkNumbers(v any) error {
	switch v := v.(type) {
	case json.Number:
		text := string(v)
		_, exponent, _ := strings.Cut(strings.ToLower(text), "e")
		exponent = strings.TrimLeft(exponent, "+-0")
		if len(text) > maxDigits || len(exponent) > 3 || len(exponent) == 3 && exponent > fmt.Sprint(maxExponent) {
			return fmt.Errorf("%w: %.64s", ErrNumberLimit, text)
		}
	case []any:
		for _, element := range v {
			if err := checkNumbers(element); err != nil {
				return err
			}
		}
	case map[string]any:
		for _, member := range v {
			if err := checkNumbers(member); err != nil {
				return err
			}
		}
	}
	return nil
}

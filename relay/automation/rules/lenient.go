package rules

import (
	"bytes"
	"encoding/json/jsontext"
	"strings"

	"hearth/internal/base/input"
	"hearth/internal/base/lazyregexp"
)

// These match the JSON pointers of the keywords and the numbers in a rule or schedule.
var (
	keywordPointer = lazyregexp.New(`^/(ordering|on_dead_letter|start|catch_up|then(/params/steps/\d+)?/action|` +
		`when(/(filter|pattern|is|until|of|steps|\d+))+/(kind|op|fire))$`)
	numberPointer = lazyregexp.New(`^/(timeout|expires|every|max_catch_up|retry/(max_attempts|backoff|multiplier|max_backoff)|` +
		`when/(dedupe|pattern|throttle)/(within|per|for|until_for|at_least|at_most)|` +
		`then(/params/steps/\d+)?/params/(retry_on|fail_on)/\d+)$`)
)

// normalize corrects the unambiguous slips in the JSON of a file's definition: a keyword in upper
// case, and a number in quotes. It changes no valid definition. The protocol stays strict, because
// [Parse] does not call it.
func normalize(text []byte) []byte {
	if len(text) > MaxRule { // Parse refuses it
		return text
	}
	action, _ := decodeObject(text).object("then")["action"].(string)
	hasFreeParams := strings.EqualFold(action, "worker")

	var result []byte
	copied := 0
	d := jsontext.NewDecoder(bytes.NewBuffer(text))
	for {
		start := int(d.InputOffset())
		token, err := d.ReadToken()
		if err != nil {
			return append(result, text[copied:]...)
		}

		container, length := d.StackIndex(d.StackDepth())
		isName := container == '{' && length%2 == 1
		if token.Kind() != '"' || isName {
			continue
		}
		pointer := d.StackPointer()
		if hasFreeParams && jsontext.Pointer("/then/params").Contains(pointer) {
			continue
		}

		if value := normalizeString(string(pointer), token.String()); value != nil {
			start += bytes.IndexByte(text[start:], '"') // after white space and a separator
			result = append(result, text[copied:start]...)
			result = append(result, value...)
			copied = int(d.InputOffset())
		}
	}
}

// normalizeString returns the JSON that replaces the string at a pointer, or nil.
func normalizeString(pointer, text string) []byte {
	if lower := strings.ToLower(text); lower != text && keywordPointer().MatchString(pointer) {
		return quote(nil, lower)
	}
	if number, ok := input.PlainNumber(text); ok && numberPointer().MatchString(pointer) {
		return []byte(number)
	}
	return nil
}

package rules

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strconv"
)

// maxScope limits a scope key in bytes. Clients control its content, and it is a database
// key and part of every firing.
const maxScope = 4 << 10

// scopeKey returns the values of the scope fields as a canonical JSON array. Repeated
// fields appear once.
func (r *Rule) scopeKey(e *Envelope) (string, error) {
	fields := r.Scope.Fields
	if len(fields) == 0 {
		return UnscopedKey, nil
	}
	text := make([]byte, 0, 64)
	for i, name := range fields {
		if slices.Contains(fields[:i], name) {
			continue
		}
		v, ok, err := e.Event.field(name)
		switch {
		case err != nil:
			return "", err
		case !ok:
			return "", fmt.Errorf("the event has no field %.100q, which %s", name, r.Terms.pick("the rule's scope requires", "Group by needs"))
		}
		if s, ok := v.(string); ok && len(s) > maxScope {
			return "", errScope // avoid encoding a huge string
		}
		text = canonical.append(append(text, ','), v)
		if len(text) > maxScope {
			return "", errScope
		}
	}
	text[0] = '['
	return string(append(text, ']')), nil
}

// scopeOf returns the scope fields of an event that scopeKey accepted.
func (r *Rule) scopeOf(e *Envelope) Object {
	scope := make(Object, len(r.Scope.Fields))
	for _, name := range r.Scope.Fields {
		scope[name], _, _ = e.Event.field(name)
	}
	return scope
}

var errScope = fmt.Errorf("scope values exceed %d bytes", maxScope)

// idDigits is the number of SHA-256 hex digits in an ID.
const idDigits = 16

// firingID returns the ID of a firing and its run. It is stable when a log is evaluated
// again in the same generation.
func firingID(rule string, generation int, scope string, seq uint64) string {
	return "fir_" + digest(rule+"\x00"+strconv.Itoa(generation)+"\x00"+scope+"\x00"+strconv.FormatUint(seq, 10))
}

func digest(text string) string { return fullDigest(text)[:idDigits] }

func fullDigest(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:])
}

// Definition returns a digest of the condition and scope, on which the rule's state
// depends. The rule is reset when it changes.
func (r *Rule) Definition() string { return digest(r.condition()) }

func (r *Rule) condition() string {
	return Text(record{{"scope", stringList(r.Scope.Fields)}, {"when", r.When.canonical()}})
}

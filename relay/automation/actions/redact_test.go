package actions

import (
	"fmt"
	"strings"
	"testing"
)

// No part of a secret survives truncation, even if all output arrives in one write.
func TestTailBufferRedactsTruncatedSecret(t *testing.T) {
	const secret, limit = "hunter2", 20
	r := Settings{Secrets: map[string]string{"token": secret}}.redactor()
	for padding := range limit {
		b := tailBuffer{limit: limit}
		fmt.Fprint(&b, secret+strings.Repeat(".", padding))
		if got := b.text(r); strings.ContainsAny(got, secret) {
			t.Errorf("padding %d: got %q, want no part of the secret", padding, got)
		}
	}
}

// A receiver may repeat the request's path in its response.
func TestPathSecretIsRedacted(t *testing.T) {
	r := Settings{Secrets: map[string]string{"slack": "T01/B02/token"}}.redactor()
	for _, text := range []string{"T01/B02/token", "T01%2FB02%2Ftoken", `T01\/B02\/token`} {
		if got := r.redact(text); got != redacted {
			t.Errorf("redact(%q) = %q", text, got)
		}
	}
}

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

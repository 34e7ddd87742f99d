package actions

import (
	"cmp"
	"encoding/json"
	"errors"
	"net/url"
	"slices"
	"strings"

	"hearth/internal/base/escape"
	"hearth/relay/automation"
)

// redacted replaces a secret.
const redacted = "•••"

// redactor removes secrets from text. The zero value changes nothing.
type redactor struct {
	replacer *strings.Replacer
	longest  int // length of the longest encoded secret, in bytes
}

// redactor returns a redactor for the secrets in plain, JSON-escaped, XML-escaped and
// URL-escaped form.
func (s Settings) redactor() redactor {
	if len(s.Secrets) == 0 {
		return redactor{}
	}
	var forms []string
	for _, secret := range s.Secrets {
		quoted, _ := automation.PlainJSON(secret) // strings always encode
		escaped, _ := json.Marshal(secret)
		for _, form := range []string{
			secret, string(quoted[1 : len(quoted)-1]), string(escaped[1 : len(escaped)-1]), url.PathEscape(secret), url.QueryEscape(secret),
			escape.JSONString(secret), escape.XML(secret), escape.URLComponent(secret), escape.URLPathAndQuery(secret),
			strings.ReplaceAll(escape.JSONString(secret), "/", `\/`), // as PHP encodes JSON
		} {
			if form != "" {
				forms = append(forms, form)
			}
		}
	}
	slices.SortFunc(forms, func(a, b string) int { // longest first: one secret may be a prefix of another
		return cmp.Or(cmp.Compare(len(b), len(a)), cmp.Compare(a, b))
	})
	pairs := make([]string, 0, 2*len(forms))
	for _, form := range slices.Compact(forms) {
		pairs = append(pairs, form, redacted)
	}
	return redactor{strings.NewReplacer(pairs...), len(forms[0])}
}

func (r redactor) redact(text string) string {
	if r.replacer == nil {
		return text
	}
	return r.replacer.Replace(text)
}

// redactHead redacts the start of a truncated text, and drops its last bytes, which may
// be part of a secret.
func (r redactor) redactHead(text string) string {
	text = r.redact(text)
	return text[:max(0, len(text)-max(0, r.longest-1))]
}

// redactTail redacts the end of a truncated text, and drops its first bytes, which may be
// part of a secret.
func (r redactor) redactTail(text string) string {
	text = r.redact(text)
	return text[min(len(text), max(0, r.longest-1)):]
}

// redactError redacts an error's message. It returns err itself if it contains no secret.
func (r redactor) redactError(err error) error {
	if err == nil {
		return nil
	}
	text := r.redact(err.Error())
	if text == err.Error() {
		return err
	}
	if f, ok := errors.AsType[*Failure](err); ok {
		return &Failure{Reason: f.Reason, Permanent: f.Permanent, After: f.After, Err: errors.New(text)}
	}
	return errors.New(text)
}

package cause

import (
	"errors"
	"fmt"
	"io"
	"testing"
)

func TestCodeIgnoresWords(t *testing.T) {
	err := fmt.Errorf("saving: %w", With(NoSpace, io.ErrShortWrite))
	if Of(err) != NoSpace || !errors.Is(err, io.ErrShortWrite) || err.Error() != "saving: short write" {
		t.Errorf("got %q with the cause %q", err, Of(err))
	}
	for _, err := range []error{nil, errors.New("free some space"), errors.New(ErasedName)} {
		if code := Of(err); code != "" {
			t.Errorf("Of(%v) = %q", err, code)
		}
	}
}

// The messages are those of release 0.11.
func TestOfStored(t *testing.T) {
	const otherName = ", and the certificate is valid only for nas.local"
	const oldCA = "; the relay's CA is too old for Mbed TLS"
	const unknownUser = "an unknown user of this computer needs an access key: "
	for _, c := range []struct {
		want    Code
		message string
	}{
		{NoCertificate, "the relay has no certificate: open ca.pem: permission denied"},
		{Incompatible, "the client offered no supported cipher"},
		{Closed, "the client closed the connection"},
		{ClosedOtherName, "the client closed the connection" + otherName},
		{Browser, "a browser rejected the certificate" + otherName},
		{CertificateAge, "the certificate is not valid at the client's time"},
		{OwnCertificate, "the client rejected the certificate from tls_cert"},
		{OtherName, "the client rejected the certificate from tls_cert" + otherName},
		{OldCA, "the client rejected the certificate" + otherName + oldCA},
		{"", "the client rejected the certificate"},
		{UnknownHook, "no hook has this URL: it is mistyped, or the hook was deleted"},
		{UnknownPath, "path not found"},
		{Erased, `the stream "a" was erased, and its name is blocked until the relay's owner releases it ("hearth erase --release a")`},
		{NotAdmin, `this computer is not an administrator: on the relay, turn that on in Devices or run "hearth keys admin 1"`},
		{ReadOnly, "this key is read-only: ask the relay's owner for a key with write access"},
		{PairingName, "pairing requires a direct TLS connection with the server name hearth"},
		{WrongCode, "the pairing code is wrong, expired or already used: check it, or create a new one on the relay"},
		{Revoked, "this key was revoked: pair the device again, or ask the relay's owner for a new key"},
		{OtherUser, "user guest of this computer needs an access key, or an entry in local_users"},
		{LinkedUser, `user "guest" of the linked computer needs an access key, or an entry in local_users there`},
		{NoSocket, unknownUser + "its socket is closed, or in another system"},
		{UnknownUser, unknownUser + "the request came through a proxy"},
	} {
		if got := OfStored(c.message); got != c.want {
			t.Errorf("OfStored(%q) = %q, want %q", c.message, got, c.want)
		}
	}
}

func TestTextKeepsEachRemedy(t *testing.T) {
	full := New("full", "free space")
	for want, err := range map[string]error{
		"EOF":                               io.EOF,
		"save: full; free space; try again": WithHint(fmt.Errorf("save: %w", full), "try again"),
		"full\nfull\nEOF; free space; ask":  errors.Join(full, full, WithHint(io.EOF, "ask")),
		"full; wait":                        ReplaceHint(full, "wait"),
	} {
		if got := Text(err); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

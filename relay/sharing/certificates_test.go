package sharing

import (
	"encoding/json"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"hearth/internal/connect/certs"
	"hearth/internal/connect/pairing"
	"hearth/relay/datafolder"
)

const sampleHost = "hearth-abababab.local"

var sampleCA = must(certs.ParseCA(must(certs.GenerateCA(sampleHost))))

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// certificatesIn returns the certificates of a relay that has just started in dir.
func certificatesIn(dir, host string) *Certificates {
	return &Certificates{caPath: filepath.Join(dir, datafolder.CAFile), host: host, log: slog.New(slog.DiscardHandler)}
}

// corruptCertificates returns certificates whose CA file holds the text "corrupt".
func corruptCertificates(t *testing.T) *Certificates {
	c := certificatesIn(t.TempDir(), sampleHost)
	if err := os.WriteFile(c.caPath, []byte("corrupt"), 0o600); err != nil {
		t.Fatal(err)
	}
	return c
}

func TestGrantHasCAIfPossible(t *testing.T) {
	usable := &Certificates{ca: sampleCA}
	for _, test := range []struct {
		name         string
		certificates *Certificates
		relayName    string
		want         string
	}{
		{"usable CA", usable, "Kitchen", sampleCA.PEM()},
		{"corrupt CA", corruptCertificates(t), "Kitchen", ""},
		{"no room", usable, strings.Repeat("x", pairing.MaxMessageBytes-300), ""},
	} {
		f := newFixture(t)
		f.options.Certificates = test.certificates
		f.SetRelayName(test.relayName)
		body := f.want(t, attempt(1, f.secret), "ok").Body.Bytes()

		var grant pairing.Grant
		err := json.Unmarshal(body, &grant)
		if err != nil || grant.CA != test.want || len(body) > pairing.MaxMessageBytes {
			t.Errorf("%s: got %d bytes with the CA %q, error %v", test.name, len(body), grant.CA, err)
		}
	}
}

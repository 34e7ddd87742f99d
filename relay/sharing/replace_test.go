package sharing

import (
	"os"
	"testing"

	"hearth/internal/connect/certs"
)

func TestReplaceCAKeepsEveryOldCA(t *testing.T) {
	dir := t.TempDir()
	c := certificatesIn(dir, sampleHost)
	if first := must(c.ReplaceCA(t.Context())); first.OldFile != "" {
		t.Errorf("a relay without a CA has kept %s", first.OldFile)
	}

	kept := make(map[string]string) // certificates by path
	for range 3 {
		old := must(c.CA()).PEM()
		kept[must(c.ReplaceCA(t.Context())).OldFile] = old

		running := must(c.CA()).PEM()
		restarted := must(certificatesIn(dir, sampleHost).CA()).PEM()
		if running == old || restarted != running {
			t.Fatalf("new CA in use: %t, saved: %t", running != old, restarted == running)
		}
	}

	if len(kept) != 3 {
		t.Errorf("%d files for 3 old CAs", len(kept))
	}
	for path, want := range kept {
		if must(certs.ParseCA(must(os.ReadFile(path)))).PEM() != want {
			t.Errorf("%s has another CA", path)
		}
	}
}

func TestReplaceCorruptCA(t *testing.T) {
	c := corruptCertificates(t)
	replaced := must(c.ReplaceCA(t.Context()))

	if kept := string(must(os.ReadFile(replaced.OldFile))); kept != "corrupt" {
		t.Errorf("kept %q", kept)
	}
	if _, err := c.CA(); err != nil {
		t.Error(err)
	}
}

// An identity that returns gets its latest CA back, and never a replaced CA.
func TestReplaceCAAcrossIdentities(t *testing.T) {
	const otherHost = "hearth-cdcdcdcd.local"
	dir := t.TempDir()
	must(certificatesIn(dir, sampleHost).CA())

	latest := make(map[string]string)
	for _, host := range []string{sampleHost, otherHost} {
		c := certificatesIn(dir, host)
		must(c.ReplaceCA(t.Context()))
		latest[host] = must(c.CA()).PEM()
	}

	for _, host := range []string{sampleHost, otherHost} {
		if must(certificatesIn(dir, host).CA()).PEM() != latest[host] {
			t.Errorf("%s has lost its CA", host)
		}
	}
}

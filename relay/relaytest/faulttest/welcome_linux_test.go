package faulttest_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"hearth/internal/testutil/needtest"
	"hearth/relay/relaytest"
)

// A browser shows the welcome page over HTTP, and over HTTPS with the local CA, without
// causing a refusal.
func TestBrowserOpensWelcomePage(t *testing.T) {
	needtest.Program(t, "certutil")
	srv := relaytest.Start(t, t.TempDir())
	info, err := srv.Owner().ShareInfo(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	home := t.TempDir()
	t.Setenv("HOME", home)
	trustStore := filepath.Join(home, ".pki", "nssdb")
	os.MkdirAll(trustStore, 0o700)
	for _, args := range []string{"-N --empty-password", "-A -a -n hearth -t C,,"} {
		cmd := exec.Command("certutil", append(strings.Fields(args), "-d", "sql:"+trustStore)...)
		cmd.Stdin = strings.NewReader(info.CA)
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}
	browser := startChromium(t, func(devtoolsMessage) {},
		"--no-proxy-server", "--host-resolver-rules=MAP "+srv.ServerName()+" 127.0.0.1, MAP * ~NOTFOUND")
	host := strings.Replace(srv.URL, "http://127.0.0.1", srv.ServerName(), 1)
	for _, url := range []string{"http://" + host, "https://" + host} {
		page, text := browser.open(t, url), ""
		relaytest.Eventually(t, "the page loads", func() bool {
			page.evaluate(`document.readyState == "complete" ? document.body.innerText : ""`, &text)
			return text != ""
		})
		if !strings.Contains(text, "can reach Hearth") || !strings.Contains(text, "hearth link CODE") {
			t.Errorf("%s shows %q", url, text)
		}
	}
	if refusals, err := srv.Owner().Refusals(t.Context()); err != nil || len(refusals) > 0 {
		t.Errorf("refusals %+v, %v", refusals, err)
	}
}

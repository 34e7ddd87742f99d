package main

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"hearth/app/internal/apptest"
	"hearth/app/internal/attach"
	"hearth/internal/testutil/needtest"
	"hearth/relay/adminhttp"
)

// A shared relay is announced, requires a key and TLS from another computer, and
// disconnects that computer when sharing ends.
func TestShareAcrossNetwork(t *testing.T) {
	t.Parallel()
	home, guest := apptest.NewNamespaces(t)
	needtest.Program(t, "curl")
	folder, ca := t.TempDir(), filepath.Join(t.TempDir(), "ca.crt")
	serve := serveIn(t, home, folder, "--interface", apptest.LANInterface)
	run, err := attach.ReadRunFile(folder)
	if err != nil {
		t.Fatal(err)
	}
	output := func(namespace string, args ...string) string {
		out, _ := apptest.CommandIn(namespace, args...).CombinedOutput()
		return strings.TrimSpace(string(out))
	}
	want := func(got, part string) {
		t.Helper()
		if !strings.Contains(got, part) {
			t.Fatalf("got %q, want %q", got, part)
		}
	}
	curl := []string{"curl", "-sS", "--noproxy", "*", "-w", "status %{http_code}"}
	admin := func(path string, args ...string) string {
		request := httptest.NewRequest(http.MethodGet, run.URL+adminhttp.Prefix+path, http.NoBody)
		adminhttp.SetRevision(request)
		return output(home, slices.Concat(curl, args, []string{"--oauth2-bearer", run.Token, request.URL.String()})...)
	}

	want(admin("change", "--json", `{"share":true}`), "Devices with a key")
	found := findRelays(t, guest, 1)
	if len(found) != 1 || found[0].NeedsKey == nil || !*found[0].NeedsKey {
		t.Fatalf("found %+v, want one relay that needs a key", found)
	}
	os.WriteFile(ca, []byte(output(home, headlessBinary(t), "ca", "--data", folder)), 0o600)
	printed, err := apptest.CommandIn(home, headlessBinary(t), "keys", "add", "guest", "--data", folder).Output()
	if err != nil {
		t.Fatal(err)
	}
	host, key := found[0].Host+":2451", "-HAuthorization: Bearer "+strings.TrimSpace(string(printed))
	plain, secure := "http://"+apptest.HomeAddr+":2451", "https://"+host
	get := func(args ...string) string {
		return output(guest, slices.Concat(curl, args, []string{"--cacert", ca, "--resolve", host + ":" + apptest.HomeAddr})...)
	}
	want(admin("sharing"), `"url":"`+secure+`","page_url":"`+plain+`/"`)
	want(admin("ask?address=https://"+apptest.HomeAddr), "A relay responded. It requires a key")
	want(strings.Join(found[0].URLs, " "), secure+" https://"+apptest.HomeAddr)
	want(get(plain, "-HAccept: text/html"), "can reach Hearth")
	want(get(plain+"/v1/limits"), "https_required")
	want(get(plain+"/v1/limits", key), "https_required")
	want(get(secure+"/v1/limits"), "unauthorized")
	want(get(secure+"/v1/limits", key), "status 200")

	polled := make(chan string, 1)
	go func() { polled <- get(secure+"/v1/wait?watch=notes&timeout=60", key) }()
	apptest.Eventually(t, "the poll waits", func() bool { return strings.Contains(admin("overview"), `"waiting":1`) })
	want(admin("change", "--json", `{"share":false}`), "Only this computer")
	want(<-polled, "status 000")
	serve.stop(t)
}

package folderrelay

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"hearth/app/internal/foldersync"
	"hearth/internal/admin"
	"hearth/internal/appstate"
	"hearth/internal/locate"
	"hearth/internal/netkit"
	"hearth/internal/problem"
	"hearth/relay/client"
)

// ReportProblems sends the codes in list to the relays that run on this computer with another data
// folder, such as the system service. It ignores failures, because the caller repeats it.
func ReportProblems(ctx context.Context, data string, list problem.List) {
	if len(list) == 0 {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, admin.ProblemsInterval)
	defer cancel()

	query := problem.ComputerReport{Source: problem.HashID(foldersync.Resolve(data)), MassChanges: list.MassChanges()}.Query()
	for _, p := range list.Summaries() {
		query.Add("code", p.Code)
	}
	for _, relay := range otherLocalRelays(data) {
		// An older relay, or the relay behind a link, would record each report as a refusal.
		header := send(ctx, relay, http.MethodGet, "/v1/limits")
		if header.Get(admin.ProblemsHeader) != "" {
			send(ctx, relay, http.MethodPost, admin.ProblemsPath+"?"+query.Encode())
		}
	}
}

// otherLocalRelays returns the relays that the synced folders reach over HTTP on loopback, except
// the data folder's own relay, which reads the problems itself.
func otherLocalRelays(data string) (relays []client.Relay) {
	own, _, _ := runningRelay(data)
	folders, _ := foldersync.List(data)
	for _, f := range folders {
		relay := appstate.ReadOptional[client.Relay](f.StateDir(), RelayFile, nil)
		relay.URL = strings.TrimRight(relay.URL, "/")
		switch { // as in FindRelay, but without pinning
		case relay.URL != "":
		case hasRunRelay(RelayFolder(data)):
			relay, _, _ = runningRelay(RelayFolder(data)) // a stopped relay has no URL
		default:
			relay.URL = fmt.Sprintf("http://127.0.0.1:%d", netkit.RelayPort)
		}

		u, err := url.Parse(relay.URL)
		local := err == nil && u.Scheme == "http" && locate.IsLoopback(u.Host)
		if local && relay.URL != own.URL && !slices.Contains(relays, relay) {
			relays = append(relays, relay)
		}
	}
	return relays
}

// send makes a request without a body. It returns the header of the response, or nil.
func send(ctx context.Context, relay client.Relay, method, path string) http.Header {
	req, err := http.NewRequestWithContext(ctx, method, relay.URL+path, http.NoBody)
	if err != nil {
		return nil
	}
	if relay.AccessKey != "" {
		req.Header.Set("Authorization", "Bearer "+relay.AccessKey)
	}

	direct := &http.Transport{DisableKeepAlives: true} // uses no proxy and follows no redirect
	resp, err := direct.RoundTrip(req)
	if err != nil {
		return nil
	}
	defer resp.Body.Close()
	return resp.Header
}

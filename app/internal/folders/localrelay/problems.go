package localrelay

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"hearth/app/internal/config"
	"hearth/app/internal/folders/foldersync"
	"hearth/discovery/locate"
	"hearth/internal/data/appstate"
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/relay/client"
)

// reportTimeout limits a request, so that a relay that hangs does not hold up a command.
const reportTimeout = 3 * time.Second

// Reporter sends a data folder's problems to the relays that run on this computer with another data
// folder, such as the system service. It is not safe for concurrent use.
type Reporter struct {
	data   string
	report func() problem.ComputerReport
	relays []client.Relay // these may hold an earlier report
}

// NewReporter notes the relays that the folders use now. report need not set the source.
func NewReporter(data string, report func() problem.ComputerReport) *Reporter {
	relays, _ := otherLocalRelays(data) // Send tries again
	return &Reporter{data: data, report: report, relays: relays}
}

// Send sends the current report. A relay that has lost its last folder gets an empty report. Send
// ignores failures, because the next report replaces this one.
func (r *Reporter) Send(ctx context.Context) {
	current, err := otherLocalRelays(r.data)
	if err != nil {
		current = r.relays
	}

	for _, old := range r.relays {
		if !slices.ContainsFunc(current, func(relay client.Relay) bool { return relay.URL == old.URL }) {
			r.post(ctx, old, problem.ComputerReport{})
		}
	}
	for _, relay := range current {
		r.post(ctx, relay, r.report())
	}
	r.relays = current
}

func (r *Reporter) post(ctx context.Context, relay client.Relay, report problem.ComputerReport) {
	// The relay behind a link would record each report as a refusal.
	_, header := send(ctx, relay, http.MethodGet, "/v1/limits")
	if header.Get(admin.ProblemsHeader) == "" {
		return
	}

	report.Source = problem.HashID(foldersync.Resolve(r.data))
	send(ctx, relay, http.MethodPost, admin.ProblemsPath+"?"+report.Query().Encode())
}

// DismissReports makes the relay that runs on a data folder forget the syncs that have stopped.
func DismissReports(ctx context.Context, data string) error {
	const failed = "cannot dismiss the syncs of other data folders"
	relay, _, err := runningRelay(data)
	if err != nil {
		return fmt.Errorf("%s: %w", failed, err)
	}

	status, _ := send(ctx, relay, http.MethodDelete, admin.ProblemsPath)
	switch status {
	case http.StatusNoContent:
		return nil
	case 0:
		return fmt.Errorf("%s: %w", failed, client.ErrUnavailable)
	}
	return fmt.Errorf("%s: the relay answered with status %d", failed, status)
}

// otherLocalRelays returns the relays that the synced folders reach over HTTP on loopback, except
// the data folder's own relay, which reads the problems itself.
func otherLocalRelays(data string) (relays []client.Relay, err error) {
	own, _, _ := runningRelay(data)
	folders, err := foldersync.List(data)
	for _, f := range folders {
		chosen := appstate.ReadOptional[*client.Relay](f.StateDir(), RelayFile, nil)
		if chosen == nil { // only the window has synced it
			continue
		}

		relay := *chosen
		relay.URL = strings.TrimRight(relay.URL, "/")
		switch { // as in FindRelay, but without pinning
		case relay.URL != "":
		case config.HasRunRelay(RelayFolder(data)):
			relay, _, _ = runningRelay(RelayFolder(data)) // a stopped relay has no URL
		default:
			relay.URL = defaultURL
		}

		u, err := url.Parse(relay.URL)
		local := err == nil && u.Scheme == "http" && locate.IsLoopback(u.Host)
		if local && relay.URL != own.URL && !slices.Contains(relays, relay) {
			relays = append(relays, relay)
		}
	}
	return relays, err
}

// send makes a request without a body. It returns the status and the header, or 0 without a response.
func send(ctx context.Context, relay client.Relay, method, path string) (int, http.Header) {
	ctx, cancel := context.WithTimeout(ctx, reportTimeout)
	defer cancel()

	req, err := http.NewRequestWithContext(ctx, method, relay.URL+path, http.NoBody)
	if err != nil {
		return 0, nil
	}
	if relay.AccessKey != "" {
		req.Header.Set("Authorization", "Bearer "+relay.AccessKey)
	}

	direct := &http.Transport{DisableKeepAlives: true} // uses no proxy and follows no redirect
	resp, err := direct.RoundTrip(req)
	if err != nil {
		return 0, nil
	}
	defer resp.Body.Close()
	return resp.StatusCode, resp.Header
}

package attach

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"

	"hearth/internal/base/escape"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/adminhttp"
)

// LinkStatePath is the route at which a link reports its [LinkState].
const LinkStatePath = adminhttp.Prefix + "link"

// UpstreamHeader holds the [RunFile.Upstream] in a link's response to /health.
const UpstreamHeader = "Hearth-Upstream"

// LinkState is the state of a link, with its relay's last report.
type LinkState struct {
	computer.LinkState
	Report admin.DeviceStatus `json:"report,omitzero"`

	// EveryAccount means that the link lends its key to all accounts, because its system cannot tell them apart.
	EveryAccount bool `json:"every_account,omitempty"`
}

// LinkedError reports that a link runs on the data folder instead of a relay.
type LinkedError struct {
	State LinkState
	PID   int
	run   *RunFile
}

func (e *LinkedError) Error() string {
	return fmt.Sprintf("this computer is linked to the relay %s", escape.Quote(e.State.Relay))
}

// Hint suggests a fix.
func (*LinkedError) Hint() string {
	return `run this command on the relay's computer. To use this computer's own data, stop the link and run "hearth link --disconnect"`
}

// checkLink returns a [*LinkedError] if the link in the run file responds, and otherwise nil.
func checkLink(ctx context.Context, run *RunFile) error {
	probe, cancel := context.WithTimeout(ctx, attachTimeout)
	defer cancel()
	req, err := http.NewRequestWithContext(probe, http.MethodGet, run.URL+LinkStatePath, http.NoBody)
	if err != nil {
		return err
	}
	req.Header.Set("Authorization", "Bearer "+run.Token)
	resp, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(req)
	if err != nil {
		return ctx.Err()
	}
	defer resp.Body.Close()
	linked := &LinkedError{PID: run.PID, run: run}
	if resp.StatusCode == http.StatusOK && json.NewDecoder(io.LimitReader(resp.Body, maxResponseBytes)).Decode(&linked.State) == nil {
		return linked
	}
	return nil
}

// FindLink describes the link that runs on a data folder, or returns nil. It leaves other
// errors to the command's next step.
func FindLink(ctx context.Context, folder string) *LinkedError {
	client, _, err := Running(ctx, folder)
	if client != nil {
		_ = client.Close() // cannot fail
	}
	linked, _ := errors.AsType[*LinkedError](err)
	return linked
}

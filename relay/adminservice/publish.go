package adminservice

import (
	"cmp"
	"context"
	"fmt"

	"hearth/internal/base/input"
	"hearth/relay/access"
	"hearth/relay/admin"
	"hearth/relay/automation"
	"hearth/relay/protocol"
)

// PublishEvent implements [admin.Service].
func (svc *Service) PublishEvent(ctx context.Context, stream admin.StreamRef, event string) (uint64, error) {
	space := cmp.Or(stream.Space, access.DefaultSpace)
	if _, err := protocol.ParseName(space); err != nil {
		return 0, fmt.Errorf("invalid space name %.80q", space)
	}
	if _, err := protocol.ParseName(stream.Name); err != nil && stream.Name != admin.RelayStream { // Publish explains that one
		return 0, err
	}
	if err := input.CheckJSON([]byte(event)); err != nil {
		return 0, err
	}
	p, err := automation.DecodePublication([]byte(`{"event":` + event + `}`))
	if err != nil {
		return 0, err
	}
	published, err := svc.relay.Automation.Publish(ctx, asOwner(space), stream.Name, p)
	if err != nil {
		return 0, automation.Reject(err)
	}
	return published[0].Seq, nil
}

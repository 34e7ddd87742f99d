package adminservice

import (
	"context"
	"errors"
	"fmt"

	"hearth/relay/access"
	"hearth/relay/admin/problem"
	"hearth/relay/datafolder"
)

// identityProblems reports that the relay's key is not the accepted key, or will not be after the next start.
func (sv StoreView) identityProblems() problem.List {
	accepted := access.AcceptedID(sv.dir)

	var title string
	switch {
	case accepted == "":
		return nil
	case sv.id != accepted && sv.id != "":
		title = fmt.Sprintf("The relay's identity has changed from %.8s to %.8s, so the devices that were paired before cannot connect.", accepted, sv.id)
	case !sv.hasKeyFile():
		title = "The relay's identity key in " + datafolder.IdentityFile + " is missing or has changed, so paired devices cannot connect after the next start."
	default:
		return nil
	}

	p := problem.New(problem.IdentityChanged, title, "")
	p.Hint = "To repair, stop the relay and run hearth verify --repair --restore-identity. To accept, run hearth status --accept-identity."
	return problem.List{p}
}

// hasKeyFile reports whether the identity file holds the key that the relay uses.
func (sv StoreView) hasKeyFile() bool {
	id, err := access.RelayID(sv.dir)
	return err == nil && id != "" && id == sv.id
}

// AcceptIdentity implements [admin.Keeper].
func (sv StoreView) AcceptIdentity(context.Context) error {
	if !sv.hasKeyFile() {
		return errors.New("the relay has not loaded its new identity key: start or restart the relay, then accept the key")
	}
	return access.AcceptID(sv.dir, sv.id)
}

// AcceptIdentity implements [admin.Keeper]. It notifies other windows.
func (svc *Service) AcceptIdentity(ctx context.Context) error {
	defer svc.relay.Hub.Nudge()
	return svc.StoreView.AcceptIdentity(ctx)
}

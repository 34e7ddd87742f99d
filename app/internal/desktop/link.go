//go:build !headless

package desktop

import (
	"context"
	"errors"

	"hearth/app/internal/config"
	"hearth/app/internal/link"
	"hearth/app/internal/server"
	"hearth/discovery/locate"
	"hearth/internal/base/cause"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
)

// State returns the state of the link.
func (sw *switcher) State() computer.LinkState {
	if l := sw.current.Load().link; l != nil {
		return l.State()
	}
	return computer.LinkState{}
}

// Connect pairs with a relay and replaces the backend with a link to it.
func (sw *switcher) Connect(ctx context.Context, code, addr string) error {
	var own locate.OwnRelay
	switch c := sw.LocalRelay().(type) {
	case *remoteOwner:
		return cause.New("this computer's relay runs as a service", "stop and disable the service, then start Hearth again")
	case *server.Server:
		own = c.OwnRelay()
	}
	credentials, err := link.Pair(ctx, sw.overrides.Folder.Value, code, addr, own)
	if err != nil {
		return err
	}
	return sw.replace(ctx, func(ctx context.Context) error { return sw.startLink(ctx, credentials) })
}

// Disconnect replaces the link with the local relay, and then revokes the key. It keeps the key
// if the relay does not start.
func (sw *switcher) Disconnect(ctx context.Context) error {
	l := sw.current.Load().link
	if l == nil {
		return nil
	}
	err := sw.replace(ctx, func(ctx context.Context) error {
		if err := sw.startRelay(ctx); err != nil {
			return err
		}
		if err := link.Delete(sw.overrides.Folder.Value); err != nil {
			return errors.Join(err, sw.current.Load().close())
		}
		return nil
	})
	if err != nil {
		return err
	}
	return l.Revoke(ctx)
}

// Desktop returns the saved desktop settings.
func (sw *switcher) Desktop() (admin.Desktop, error) {
	s, err := config.Load(sw.overrides)
	if err != nil {
		return admin.Desktop{}, err
	}
	d := s.Values().Desktop
	d.Login = sw.options.Login.Value()
	return d, nil
}

// SetLogin enables or disables start at login.
func (sw *switcher) SetLogin(enabled bool) error { return sw.options.Login.Set(enabled) }

// ChangeDesktop implements [computer.Link].
func (sw *switcher) ChangeDesktop(change admin.DesktopChange) error {
	if change.Login != nil {
		return sw.SetLogin(*change.Login)
	}
	s, err := config.Load(sw.overrides)
	if err != nil {
		return err
	}
	if _, err := s.Save(admin.Change{DesktopChange: change}); err != nil {
		return err
	}
	sw.options.Logs.Apply(change)
	return nil
}

// DeviceStatus implements [computer.Link].
func (sw *switcher) DeviceStatus() admin.DeviceStatus {
	if l := sw.current.Load().link; l != nil {
		return l.DeviceStatus()
	}
	return admin.DeviceStatus{}
}

// Remote implements [computer.Link].
func (sw *switcher) Remote() admin.Owner {
	b := sw.current.Load()
	if b.link == nil || !b.link.DeviceStatus().Admin {
		return nil
	}
	if s := b.link.State(); s.Status == computer.LinkRevoked || s.Mismatch != "" {
		return nil
	}
	return b.remote
}

// Retry implements [computer.Link].
func (sw *switcher) Retry(ctx context.Context) {
	if l := sw.current.Load().link; l != nil {
		l.Retry(ctx)
	}
}

// Addresses implements [computer.Link].
func (sw *switcher) Addresses() []string {
	if l := sw.current.Load().link; l != nil {
		return l.Addresses()
	}
	return nil
}

// SetAddresses implements [computer.Link].
func (sw *switcher) SetAddresses(addresses []string) error {
	if l := sw.current.Load().link; l != nil {
		return l.SetAddresses(addresses)
	}
	return link.ErrNotLinked
}

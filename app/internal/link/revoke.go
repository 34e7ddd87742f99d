package link

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"hearth/internal/base/escape"
	"hearth/relay/admin"
)

// revokeTimeout is how long a user who disconnects waits for a relay that may be away.
const revokeTimeout = 3 * time.Second

// Revoke asks the relay to revoke this computer's key. It also works after [Link.Close], and
// returns within a few seconds. The error tells the user what to do instead.
func (l *Link) Revoke(ctx context.Context) error {
	c := l.saved.Load()
	if err := c.revoke(ctx); err != nil {
		l.log.Warn("cannot revoke this computer's access key", "error", err)
		return fmt.Errorf("the relay %s may still accept this computer's access key: revoke %s there, under Devices", escape.Quote(c.RelayName), escape.Quote(c.Name))
	}
	return nil
}

func (c Credentials) revoke(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, revokeTimeout)
	defer cancel()

	u, err := c.connectAny(ctx, c.candidates())
	if errors.Is(err, errKeyRefused) {
		return nil
	}
	if err != nil {
		return err
	}
	defer u.close()

	key := c.Key
	if u.report.Admin {
		key = c.AdminKey
	}
	r, err := u.send(ctx, http.MethodDelete, admin.DevicePath, key)
	if err == nil && r.status != http.StatusNoContent {
		return fmt.Errorf("the relay answered with status %d", r.status)
	}
	return err
}

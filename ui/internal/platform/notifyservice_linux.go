package platform

import (
	"context"
	"errors"
	"time"

	"github.com/godbus/dbus/v5"
)

// checkNotifyService returns an error unless the notification service responds.
func checkNotifyService() error {
	if !MayHaveTray() {
		return errors.New("no session bus")
	}
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	conn, err := dbus.ConnectSessionBus(dbus.WithContext(ctx))
	if err != nil {
		return err
	}
	defer conn.Close()
	const service = "org.freedesktop.Notifications"
	return conn.Object(service, "/org/freedesktop/Notifications").CallWithContext(ctx, service+".GetServerInformation", 0).Err
}

package server

import (
	"context"
	"errors"

	"hearth/relay/admin"
)

// Log returns the most recent log lines.
func (srv *Server) Log(context.Context) ([]admin.LogLine, error) {
	if srv.logs == nil {
		return nil, nil
	}
	return srv.logs.recent(), nil
}

// desktopValues adds the start-at-login setting, which is not in the settings file.
func (srv *Server) desktopValues(v admin.Values) admin.Values {
	v.Login = admin.Value[bool]{Origin: admin.OriginDefault}
	if srv.login != nil {
		v.Login = srv.login.Value()
	}
	return v
}

// changeDesktop applies the start-at-login and log level settings and returns a summary.
// The window applies the other desktop settings.
func (srv *Server) changeDesktop(change admin.DesktopChange) (string, error) {
	if change.Login != nil {
		if srv.login == nil {
			return "", errors.New("start at login is only available in the window")
		}
		if err := srv.login.Set(*change.Login); err != nil {
			return "", err
		}
	}
	srv.logs.Apply(change)
	return DesktopSummary(change), nil
}

// DesktopSummary describes a change of the desktop settings.
func DesktopSummary(change admin.DesktopChange) string {
	switch {
	case change.Login != nil && *change.Login:
		return "Hearth now starts in the background when you log in."
	case change.Login != nil:
		return "Hearth no longer starts when you log in."
	case change.Tray != nil && *change.Tray:
		return "Hearth now keeps running in the background when you close the window."
	case change.Tray != nil:
		return "Hearth now quits when you close the window."
	case change.LogLevel != nil:
		return "Log level set to " + change.LogLevel.String() + "."
	default:
		return "Theme changed."
	}
}

package admin

import (
	"context"
	"time"
)

// MaxAlerts is the maximum number of alerts that [Inbox.Alerts] returns.
const MaxAlerts = 100

// Inbox keeps the notifications from rules until the owner dismisses them, also across
// restarts. [Relay.Changes] also signals changes to them.
type Inbox interface {
	// Alerts lists the newest alerts that are not dismissed, newest first. Beyond
	// MaxAlerts, the rules with the most alerts lose their oldest. An alert about an absence
	// is dismissed when the awaited event arrives.
	Alerts(ctx context.Context) ([]Alert, error)

	// DismissAlerts dismisses alerts. It ignores those that are not listed.
	DismissAlerts(ctx context.Context, alerts []AlertRef) error

	// CatchUpAlerts reads a limited part of the events that the inbox has not seen, and
	// reports whether none remain. Until then, Alerts can lack the newest alerts.
	CatchUpAlerts(ctx context.Context) (done bool, err error)
}

// AlertRef identifies an alert by its event in the _relay stream of a space.
type AlertRef struct {
	Space    string `json:"space"`
	Position uint64 `json:"position"`
}

// Alert is a notification from a rule.
type Alert struct {
	AlertRef
	At    time.Time `json:"at"`
	Title string    `json:"title"`
	Text  string    `json:"text"`
	Rule  string    `json:"rule"`
}

package ui

import (
	"hearth/relay/admin"
	"hearth/relay/admin/problem"
)

// problemNotification is the desktop notification of a problem.
type problemNotification struct {
	code   admin.ProblemCode // of the issue that a click opens
	stream string            // empty unless the problem concerns one stream
	title  string
	text   string
}

// notificationsOf returns the notifications of the problems that go to the desktop.
func notificationsOf(list problem.List) (found []problemNotification) {
	for _, p := range list {
		kind := problem.KindOf(p.Code)
		if kind.On(problem.Desktop) {
			found = append(found, problemNotification{code: p.Code, stream: p.Stream.Name, title: "Hearth: " + kind.Title, text: p.String()})
		}
	}
	return found
}

// notificationFilter suppresses a notification that was already sent until its problem has cleared.
type notificationFilter struct{ sent map[string]bool }

// unsent returns the notifications that were not current at the previous call.
func (f *notificationFilter) unsent(current []problemNotification) (unsent []problemNotification) {
	sent := make(map[string]bool, len(current))
	for _, n := range current {
		key := string(n.code) + n.stream
		if !f.sent[key] && !sent[key] {
			unsent = append(unsent, n)
		}
		sent[key] = true
	}
	f.sent = sent
	return unsent
}

package ui

import "hearth/relay/admin/problem"

// alert is a problem that warrants a desktop notification.
type alert struct {
	key   string // identifies the problem
	title string
	text  string
	issue string // title of the issue that a click opens
}

// alertsOf returns the alerts for the problems.
func alertsOf(list problem.List) (found []alert) {
	for _, p := range list {
		if problem.KindOf(p.Code).On(problem.Desktop) {
			found = append(found, alert{key: p.Code + p.Stream.Name, title: "Hearth: " + problem.KindOf(p.Code).Title, text: p.String(), issue: p.Title})
		}
	}
	return found
}

// alertFilter suppresses an alert that was already sent until its problem has cleared.
type alertFilter struct{ sent map[string]bool }

// unsent returns the alerts that were not active at the previous call.
func (f *alertFilter) unsent(current []alert) []alert {
	sent := make(map[string]bool, len(current))
	var unsent []alert
	for _, alert := range current {
		if !f.sent[alert.key] && !sent[alert.key] {
			unsent = append(unsent, alert)
		}
		sent[alert.key] = true
	}
	f.sent = sent
	return unsent
}

package ruleeditor

import "hearth/ui/internal/format"

// Template is a rule that works without changes.
type Template struct {
	Title       string
	Description string
	fill        func(*simpleRule)
}

// sensorStream is the stream of the hooks in the manual's recipes.
const sensorStream = "house"

// Templates lists the built-in rule templates.
var Templates = []Template{
	{"No backup for a day", "Notifies you when a day passes without a backup.", func(r *simpleRule) {
		r.name, r.streams, r.types = "no-backup-for-a-day", format.SystemStreamTitle, "backup_done"
		r.trigger, r.silence = triggerAbsence, dailySilence
		r.action.notify.Text = "There was no backup for more than a day. Open Backups in Hearth for details."
	}},
	{"The disk is nearly full", "Notifies you when the disk with the data folder is low on space.", func(r *simpleRule) {
		r.name, r.streams, r.types = "disk-nearly-full", format.SystemStreamTitle, "disk_low"
		r.action.notify.Text = "Free up space. Writes are refused once the disk is full."
	}},
	{"Three errors within five minutes", "Notifies you of repeated service.error events, at most once in 10 minutes.", func(r *simpleRule) {
		r.name, r.types, r.cooldown = "three-errors-in-5-min", "service.error", "10 minutes"
		r.trigger, r.times, r.within = triggerCount, "3", "5 minutes"
		r.action.notify.Text = "Check the stream for details."
	}},
	{"A device was refused", "Notifies you when the relay refuses a request, at most once an hour.", func(r *simpleRule) {
		r.name, r.streams, r.types, r.cooldown = "device-refused", format.SystemStreamTitle, "device_refused", "1 hour"
		r.action.notify.Text = "Open Refusals in Hearth for details."
	}},
	{"A door stays open", "Notifies you once when no door.closed follows a door.opened for ten minutes.", func(r *simpleRule) {
		r.name = "door-stays-open"
		r.streams = sensorStream
		r.groupBy = "data.door"
		r.trigger = triggerState
		r.state.byType = true
		r.state.startTypes = "door.opened"
		r.state.endTypes = "door.closed"
		r.state.startWait = "10 minutes"
		r.action.notify.Text = "Still open: {{event.data.door}}"
	}},
	{"The freezer is warm", "Notifies you once when a reading passes a threshold, and again with the all-clear.", func(r *simpleRule) {
		r.name = "freezer-is-warm"
		r.streams = sensorStream
		r.types = "freezer.reading"
		r.trigger = triggerState
		r.state.is = condition{field: "data.tC", op: "gt", value: "-12", encoding: encodedEither}
		r.state.until = condition{op: "lt", value: "-15", encoding: encodedEither}
		r.state.fire = fireBoth
		r.action.notify.Text = "It is at {{event.data.tC}} °C."
		r.action.endTitle = "The freezer is cold again"
		r.action.endText = r.action.notify.Text
	}},
}

var scheduleTemplates = []struct {
	title string
	fill  func(*simpleSchedule)
}{
	{"Every morning at seven", func(s *simpleSchedule) { s.name, s.clock = "every-morning", "07:00" }},
	{"Every Monday at nine", func(s *simpleSchedule) { s.name, s.clock, s.weekdays = "every-monday", "09:00", []int{1} }},
	{"Every hour", func(s *simpleSchedule) { s.name, s.kind, s.every = "every-hour", ticksEvery, "1 hour" }},
}

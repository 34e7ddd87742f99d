package ruleeditor

import "hearth/relay/console"

// Template is a rule that works without changes.
type Template struct {
	Title       string
	Description string
	rule        simpleRule
}

// Templates lists the built-in rule templates.
var Templates = []Template{
	{
		"No backup for a day", "Notifies you when a day passes without a backup.",
		simpleRule{
			name: "no-backup-for-a-day", streams: []string{console.RelayStream}, types: []string{"backup_done"},
			pattern: patternAbsence, within: period{1, 'D'}, fromSave: true, action: actionNotify,
			params: map[string]string{
				"title": "No backup for a day",
				"text":  "There was no backup for more than a day. Check Backups in Settings.",
			},
		},
	},
	{
		"The disk is nearly full", "Notifies you when the disk with the data folder is low on space.",
		simpleRule{
			name: "disk-nearly-full", streams: []string{console.RelayStream}, types: []string{"disk_low"},
			pattern: patternEach, action: actionNotify,
			params: map[string]string{
				"title": "The disk is nearly full",
				"text":  "Free up space. Writes are refused once the disk is full.",
			},
		},
	},
	{
		"Three errors within five minutes", "Notifies you of repeated service.error events, at most once in 10 minutes.",
		simpleRule{
			name: "three-errors-in-5-min", types: []string{"service.error"},
			pattern: patternCount, times: 3, within: period{5, 'M'}, cooldown: period{10, 'M'}, action: actionNotify,
			params: map[string]string{"title": "Three errors within five minutes", "text": "Check the stream for details."},
		},
	},
	{
		"A device was refused", "Notifies you when the relay refuses a request, at most once an hour.",
		simpleRule{
			name: "device-refused", streams: []string{console.RelayStream}, types: []string{"device_refused"},
			pattern: patternEach, cooldown: period{1, 'H'}, action: actionNotify,
			params: map[string]string{"title": "A device was refused", "text": "Open Refusals in Hearth for details."},
		},
	},
}

type scheduleTemplate struct {
	title    string
	schedule simpleSchedule
}

var scheduleTemplates = []scheduleTemplate{
	{"Every morning at seven", simpleSchedule{name: "every-morning", kind: ticksDaily, clock: "07:00", weekdays: everyWeekday}},
	{"Every Monday at nine", simpleSchedule{name: "every-monday", kind: ticksDaily, clock: "09:00", weekdays: []int{1}}},
	{"Every hour", simpleSchedule{name: "every-hour", kind: ticksEvery, every: period{1, 'H'}}},
}

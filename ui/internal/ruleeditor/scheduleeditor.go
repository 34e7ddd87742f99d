package ruleeditor

import (
	"context"
	"slices"
	"strings"

	"hearth/relay/console"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// Schedule creates and edits schedules. Its preview lists the next ticks.
type Schedule struct {
	*editor[simpleSchedule, scheduleJSON]
	form *scheduleForm
}

// NewSchedule returns an editor. Call Create or Edit before showing it.
func NewSchedule(env *shell.Env, a console.Automations, list Callbacks) *Schedule {
	v := &Schedule{}
	v.form = newScheduleForm(func() { v.onFormChange() })
	help := widgets.NewParagraph(
		"Each tick publishes a tick event with the schedule's name. Add a rule for tick events to act on it.",
		style.ColorMuted,
	)
	v.editor = newEditor(env, list, newFormPanel(v.form.content, help), editorKind[simpleSchedule, scheduleJSON]{
		noun:        "schedule",
		backLabel:   "Schedules",
		placeholder: "The next ticks appear here.",
		parse:       parseSchedule,
		readForm:    v.form.value,
		fillForm:    v.form.show,
		// The form's own error is more specific than the relay's.
		canPreview: func(string) bool { return !v.writing || v.form.errorText.Hidden },
		dryRun: func(ctx context.Context, _, text string) (string, error) {
			ticks, err := a.TrySchedule(ctx, text)
			return ticksSummary(ticks), err
		},
		put: func(ctx context.Context, space, text string) (console.RuleRef, error) {
			schedule, err := a.PutSchedule(ctx, console.StreamRef{Space: space}, text)
			return format.ScheduleRef(schedule), err
		},
	})
	for _, t := range scheduleTemplates {
		v.panel.addTemplate(t.title, func() { v.createFrom(t.schedule) })
	}
	return v
}

// Create starts a new schedule from the first template.
func (v *Schedule) Create() { v.createFrom(scheduleTemplates[0].schedule) }

func (v *Schedule) createFrom(s simpleSchedule) {
	s.name = unusedName(s.name, v.list.Exists)
	s.zone, s.streams, s.catchUp = localZone(), []string{"clock"}, catchUpLatest
	v.suggestStreams()
	v.openNew(s)
}

// Edit opens an existing schedule.
func (v *Schedule) Edit(s console.Schedule) {
	v.suggestStreams()
	v.openExisting(format.ScheduleRef(s), s.Text)
}

// suggestStreams omits the system stream, which does not accept ticks.
func (v *Schedule) suggestStreams() {
	eventStreams(v.env, func(names []string) {
		v.form.streams.Suggest(slices.DeleteFunc(
			names,
			func(name string) bool { return strings.HasSuffix(name, format.SystemStreamTitle) },
		))
	})
}

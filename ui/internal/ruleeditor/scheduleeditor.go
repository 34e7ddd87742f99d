package ruleeditor

import (
	"context"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/widgets"
)

// Schedule creates and edits schedules. Its preview lists the next ticks.
type Schedule struct {
	*editor[*simpleSchedule]
}

// NewSchedule returns an editor. Call Create or Edit before showing it.
func NewSchedule(env *shell.Env, list Callbacks) *Schedule {
	v := &Schedule{}
	v.editor = newEditor(env, list, editorKind[*simpleSchedule]{
		noun:      "schedule",
		backLabel: "Schedules",
		parse:     parseSchedule,
		newForm:   v.newForm,
		dryRun: func(ctx context.Context, space, text string, _ bool) (preview, error) {
			ref := admin.RuleRef{Space: space}
			if s, ok := parseSchedule(space, text); ok {
				ref.Name = s.ref().Name
			}
			ticks, err := tryTicks(ctx, env, ref, text)
			return preview{facts: "Next ticks " + ticks.String()}, err
		},
		save: v.saveSchedule,
	})
	for _, t := range scheduleTemplates {
		v.addTemplate(t.title, func() { v.createFrom(t.fill) })
	}
	return v
}

// saveSchedule saves text, after asking about a dropped tick.
func (v *Schedule) saveSchedule(ref admin.RuleRef, text string) {
	v.confirmDroppedTick(ref.Space, text, func() {
		v.put(text, func(ctx context.Context) (admin.RuleRef, error) {
			schedule, err := v.env.Owner.PutSchedule(ctx, admin.StreamRef{Space: ref.Space}, text)
			return format.ScheduleRef(schedule), err
		})
	})
}

// Create starts a new schedule from the first template.
func (v *Schedule) Create() { v.createFrom(scheduleTemplates[0].fill) }

func (v *Schedule) createFrom(fill func(*simpleSchedule)) {
	s := newSchedule(format.DefaultSpace)
	fill(s)
	s.name = v.unusedName(format.DefaultSpace, s.name)
	v.openNew(s)
}

// Edit opens an existing schedule.
func (v *Schedule) Edit(s admin.Schedule) { v.openExisting(format.ScheduleRef(s), s.Text) }

func (v *Schedule) newForm(s *simpleSchedule) *form {
	f := newForm(v.onFormEdit)
	f.add("Name", "name", always).entry(&s.name, "Unique name")
	streams := f.addSchedule(s, always)
	f.add("", "", always).control.Add(widgets.SmallPrint(
		"A schedule only publishes tick events. To run an action, create a rule and choose “At a set time”.",
	))
	loadSources(v.env, func(all []source) { streams.Suggest(tickStreams(all)) })
	return f
}

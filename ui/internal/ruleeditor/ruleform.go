package ruleeditor

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin"
	"hearth/relay/automation/sender"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/widgets"
)

var triggerNames = []widgets.Option[trigger]{
	{Value: triggerEach, Name: "An event"},
	{Value: triggerCount, Name: "Several events"},
	{Value: triggerAbsence, Name: "No event for a time"},
	{Value: triggerState, Name: "A condition holds"},
	{Value: triggerTime, Name: "At a set time"},
}

const expiresHint = "Skips an action that is this late, such as after sleep. Leave it empty for switching something off."

// ruleForm edits a simpleRule and suggests values from recent events.
type ruleForm struct {
	*form
	env  *shell.Env
	rule *simpleRule

	onSamples func() // called when samples have arrived

	sources []source
	samples samples
	sampled [2]string // the streams and types for which samples were last requested
	sampler shell.Reloader

	facets   *shell.Facets // of the sampled stream
	lastSeen uint64        // the argument of the last loadSamples
	closed   bool

	streams, tickStreams, types, groupBy *widgets.SuggestEntry
	conditions                           []conditionRow
	onlyIf                               *row // the conditions follow it
	cooldown, groupByRow                 *row
	fromSave                             *widgets.Check
	groupOffer                           *groupOffer
	state                                *stateForm
	action                               *actionForm
}

func newRuleForm(env *shell.Env, r *simpleRule, onEdit, onSamples, sendTest func()) *ruleForm {
	f := &ruleForm{env: env, rule: r, onSamples: onSamples, facets: new(shell.Facets)}
	f.sampler = shell.Reloader{RunAsync: env.RunAsync, Prepare: f.prepareSamples, OnDone: func(error) {}}
	f.form = newForm(func() {
		f.update()
		onEdit()
	})
	is := func(t trigger) func() bool { return func() bool { return r.trigger == t } }

	f.section("Name", "name", always).entry(&r.name, "Unique name")

	addChoice(f.section("When", "", always), &r.trigger, triggerNames)
	f.tickStreams = f.addSchedule(&r.schedule, is(triggerTime))
	f.streams = f.add("Stream", "streams", f.usesEvents).suggestEntry(&r.streams, "Choose a stream or hook")
	addChoice(f.add("Based on", "", r.isState), &r.state.byType, stateSources)
	hasTypes := func() bool { return f.usesEvents() && !r.isStateByType() }
	f.types = f.add("Event type", "when.filter", hasTypes).tickEntry(&r.types, "Such as door.opened")
	f.groupOffer = newGroupOffer(f.form, f.regroup)
	f.state = newStateForm(f.form, r)
	f.add("How many", "when.pattern.at_least", is(triggerCount)).entry(&r.times, "").shorten()
	f.add("Within", "when.pattern.within", is(triggerCount)).duration(&r.within, "")
	f.add("For", "when.pattern.within", is(triggerAbsence)).duration(&r.silence, "")
	f.fromSave = widgets.NewCheck("Even if the event has never arrived", func(on bool) {
		r.fromSave = on
		r.hasChosen = true
		f.onEdit()
	})
	f.add("", "", r.canCountFromSave).control.Add(f.fromSave)

	f.onlyIf = f.section("Only if", "", f.usesEvents)
	f.onlyIf.control.Add(widgets.HBoxLeft(widgets.NewButton("Add condition", func() {
		c := &condition{op: opEqual}
		r.conditions = append(r.conditions, c)
		added := f.addCondition(c)
		f.onEdit()
		added.reveal()
	})))
	for _, c := range r.conditions {
		f.addCondition(c)
	}

	f.add("", "", func() bool { return r.isState() && len(r.conditions) > 0 }).control.Add(widgets.SmallPrint(onlyIfHint))

	f.action = newActionForm(env, f.form, r, sendTest)

	f.section("Options", "", func() bool { return !r.isState() })
	hasCooldown := func() bool { return f.usesEvents() && !r.isState() }
	f.cooldown = f.add("Cooldown", "when.throttle", hasCooldown)
	f.cooldown.duration(&r.cooldown, "None")
	f.groupByRow = f.add("Group by", "scope", f.usesEvents)
	f.groupBy = f.groupByRow.tickEntry(&r.groupBy, "A field whose values are tracked separately")
	expires := f.add("Expires after", "expires", func() bool { return !r.isState() })
	expires.duration(&r.expires, "Never")
	f.add("", "", expires.applies).control.Add(widgets.SmallPrint(expiresHint))
	f.update()
	f.reload()
	return f
}

func (f *ruleForm) usesEvents() bool { return f.rule.trigger != triggerTime }

// addCondition adds a row for c below the other conditions.
func (f *ruleForm) addCondition(c *condition) *row {
	var r conditionRow
	remove := widgets.NewIconButton("", theme.DeleteIcon(), func() {
		f.rule.conditions, f.conditions, f.rows = toggle(f.rule.conditions, c), toggle(f.conditions, r), toggle(f.rows, r.row)
		f.onEdit()
	})
	r = newConditionRow(f.add("", "", f.usesEvents), c, "Field", remove)
	f.rows = slices.Insert(f.rows[:len(f.rows)-1], slices.Index(f.rows, f.onlyIf)+1+len(f.conditions), r.row)
	f.conditions = append(f.conditions, r)
	return r.row
}

// regroup changes Group by. Where the alert shows a dropped field, it then shows the added field.
func (f *ruleForm) regroup(g regrouping) {
	for _, field := range g.drop {
		text := strings.ReplaceAll(f.action.text.Text, "{{event."+field+"}}", "{{event."+cmp.Or(g.add, "type")+"}}")
		f.action.text.SetText(text)
	}

	fields := g.keep
	if g.add != "" {
		fields = append(fields, g.add)
	}
	f.groupBy.SetText(strings.Join(fields, ", "))
}

// placeGroupBy moves Group by below the condition of a state, and otherwise to the options.
func (f *ruleForm) placeGroupBy() {
	above := f.cooldown
	if f.rule.isState() {
		above = f.state.endWait
	}

	f.rows = slices.DeleteFunc(f.rows, func(r *row) bool { return r == f.groupByRow })
	f.rows = slices.Insert(f.rows, slices.Index(f.rows, above)+1, f.groupByRow)
}

// update adapts the form to an edit.
func (f *ruleForm) update() {
	f.rule.suggestFromSave()
	if f.fromSave.Checked != f.rule.fromSave {
		f.fromSave.Checked = f.rule.fromSave // SetChecked would count as the user's choice
		f.fromSave.Refresh()
	}

	for _, s := range f.sources {
		if s.eventType != "" && s.label == f.rule.streams { // the user chose a hook
			f.streams.SetText(streamText(s.stream))
			f.types.SetText(s.eventType)
		}
	}
	if query := [2]string{f.rule.streams, strings.Join(f.rule.eventTypes(), ",")}; query != f.sampled {
		f.sampled = query
		f.samples.fields = nil
		f.samples.senders = sender.Sample{}
		f.sampler.Reload()
	}
	for i, r := range f.conditions {
		c := r.condition
		r.place, r.value.Hidden = f.rule.conditionPlace(c), !c.needsValue()
		r.label.Set("")
		if i > 0 {
			r.label.Set("and")
		}
	}
	f.adapt()
	f.placeGroupBy()
	f.action.result.SetOrHide("")
	f.suggest()
}

// adapt makes the edited conditions compare text or numbers, whichever the samples have.
func (f *ruleForm) adapt() {
	for _, r := range f.conditions {
		if r.edited {
			r.condition.adapt(strings.TrimSpace(r.condition.field), &f.samples)
		}
	}
	f.state.update(&f.samples)
}

// reload picks up new streams, hooks and channels, and a first event.
func (f *ruleForm) reload() {
	loadSources(f.env, func(all []source) {
		f.sources = all
		f.suggest()
	})
	f.action.loadChannels()
	if f.samples.newest == nil {
		f.sampler.Reload()
	}
}

func (f *ruleForm) prepareSamples() func(context.Context) (func(), error) {
	stream, types := f.rule.stream(), f.rule.eventTypes()
	lastSeen := f.findTypes()
	f.lastSeen = lastSeen
	return func(ctx context.Context) (func(), error) {
		var s samples
		if stream.Name != "" {
			s, _ = loadSamples(ctx, f.env.Owner, stream, types, lastSeen) // the stream may not exist yet
		}
		return func() {
			f.samples = s
			f.onSamples()
			f.scanTypes(s.stream)
			f.suggest()
			f.layOut()
		}, nil
	}
}

// scanTypes looks for the types of a whole stream, because a doorbell may be quiet for weeks.
func (f *ruleForm) scanTypes(s admin.Stream) {
	if f.facets.Ref != s.StreamRef {
		f.facets.Cancel()
		f.facets = shell.NewFacets(f.env, s, f.onTypes)
	}
	if s.Head > 0 && !f.closed {
		f.facets.Head = s.Head
		f.facets.Update()
	}
}

// onTypes offers the types so far, and samples a chosen type that has just been found.
func (f *ruleForm) onTypes() {
	f.suggest()
	if f.samples.newest == nil && f.findTypes() > f.lastSeen {
		f.sampler.Reload()
	}
}

// findTypes returns a position that follows the newest events of the chosen types, or 0.
func (f *ruleForm) findTypes() (before uint64) {
	if f.facets.Ref != f.rule.stream() {
		return 0
	}
	for _, name := range f.rule.eventTypes() {
		before = max(before, f.facets.Types[name])
	}
	return before
}

// close ends the form's search for types. f may be nil.
func (f *ruleForm) close() {
	if f != nil {
		f.closed = true
		f.facets.Cancel()
	}
}

// suggest updates the suggestions of all fields.
func (f *ruleForm) suggest() {
	var labels []string
	paths, stream := f.samples.paths(), f.rule.stream()
	types := slices.DeleteFunc(slices.Collect(maps.Keys(f.facets.Types)), automationEvent().MatchString)
	for _, s := range f.sources {
		labels = append(labels, s.label)
		if s.eventType != "" && s.stream == stream {
			types = append(types, s.eventType, s.eventType+".fail") // the second from the hook's /fail URL
		}
	}
	slices.Sort(types)
	types = slices.Compact(types)
	offer(f.streams, labels)
	offer(f.tickStreams, tickStreams(f.sources))
	f.types.Note = f.facets.Note(len(f.facets.Types))
	offer(f.types, types)
	f.state.suggest(&f.samples, types, paths)
	offer(f.groupBy, append([]string{"type"}, paths...))
	f.groupOffer.update(f.rule, &f.samples, f.groupByRow.edited)
	f.action.showHints(f.rule.trigger, f.exampleField())
	for _, r := range f.conditions {
		offer(r.field, paths)
		offer(r.value, f.samples.values(r.condition.field))
	}
}

// exampleField returns the field that the hints of templates use. Without a sample, it is the
// type, which every event has.
func (f *ruleForm) exampleField() string {
	if !f.usesEvents() || f.samples.example == "" {
		return "type"
	}
	return f.samples.example
}

func offer(e *widgets.SuggestEntry, list []string) { e.Suggest(matchesFirst(list, e.Text)) }

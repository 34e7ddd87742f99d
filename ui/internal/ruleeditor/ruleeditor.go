package ruleeditor

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"fyne.io/fyne/v2/theme"

	"hearth/internal/base/cause"
	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// Rule creates and edits rules. Its preview is a dry run on past events.
type Rule struct {
	*editor[*simpleRule]
	ruleForm *ruleForm // the latest one
}

// NewRule returns an editor. Call Create, CreateFor or Edit before showing it.
func NewRule(env *shell.Env, list Callbacks) *Rule {
	v := new(Rule)
	onClose := list.OnClose
	list.OnClose = func() {
		v.ruleForm.close()
		onClose()
	}

	v.editor = newEditor(env, list, editorKind[*simpleRule]{
		noun:      "rule",
		backLabel: "Rules",
		parse:     parseRule,
		newForm: func(r *simpleRule) *form {
			v.ruleForm.close()
			v.ruleForm = newRuleForm(env, r, v.onFormEdit, v.onSamples, v.sendTest)
			return v.ruleForm.form
		},
		dryRun: v.dryRun,
		save:   v.saveRule,
	})
	for _, t := range Templates {
		v.addTemplate(t.Title, func() { v.Create(&t) })
	}
	return v
}

// PrependTemplate offers a template that needs no editor before all others.
func (v *Rule) PrependTemplate(title string, start func()) {
	v.templateMenu = slices.Insert(v.templateMenu, 0, widgets.NewMenuItem(title, func() { v.confirmDiscard(start) }))
}

// Create starts a new rule from a template, or a blank one if t is nil.
func (v *Rule) Create(t *Template) {
	r := newRule(format.DefaultSpace)
	if t == nil {
		v.openNew(r)
		return
	}
	t.fill(r)
	r.name, r.action.notify.Title = v.unusedName(format.DefaultSpace, r.name), t.Title
	v.openNew(r)
	loadSources(v.env, func(all []source) {
		if v.def == r && r.streams == "" && len(all) > 0 && v.text == v.original {
			v.ruleForm.streams.SetText(streamText(all[0].stream))
			v.original = v.text // a default is not an unsaved change
		}
	})
}

// CreateFor starts a new rule for one type of event in a stream.
func (v *Rule) CreateFor(stream admin.StreamRef, eventType string) {
	r := newRule(stream.Space)
	r.name, r.streams, r.types = v.unusedName(stream.Space, eventType), streamText(stream), eventType
	v.openNew(r)
}

// Edit opens a rule that [Load] returned.
func (v *Rule) Edit(r admin.Rule) {
	v.activeScopes = format.ActiveScopes(r)
	v.openExisting(r.RuleRef, r.Text)
}

// Reload updates the choices of the form, such as a channel that was just added.
func (v *Rule) Reload() {
	if v.form != nil {
		v.ruleForm.reload()
	}
}

// onSamples adapts the conditions to new samples, unless the user has left the form or is saving it.
func (v *Rule) onSamples() {
	if v.form == nil || v.asText.Checked || v.save.Disabled() {
		return
	}

	before := v.def.marshal()
	v.ruleForm.adapt()
	if v.def.marshal() != before {
		v.onFormEdit()
	}
}

func (v *Rule) dryRun(ctx context.Context, space, text string, forForm bool) (preview, error) {
	trial, err := v.env.Owner.TryRule(ctx, admin.StreamRef{Space: space}, text, forForm)
	if r, timed := parseTimedRule(space, text); timed && err == nil {
		ticks, err := tryTicks(ctx, v.env, r.schedule.ref(), r.schedule.marshal())
		return previewOf("Next runs "+ticks.String(), trial), err
	}
	return dryRunSummary(trial, v.env.Now()), err
}

// saveRule saves text, after asking about warnings, about private addresses, about lost ends, about a
// dropped tick and, if it enables a disabled rule, about the waiting events.
func (v *Rule) saveRule(ref admin.RuleRef, text string) {
	put := func() {
		v.put(text, func(ctx context.Context) (admin.RuleRef, error) { return putRule(ctx, v.env.Owner, ref, text) })
	}
	confirmBacklog := func() {
		query := admin.BacklogQuery{RuleRef: ref, Text: text}
		ConfirmBacklog(v.env, widgets.WindowOf(v.Content), query, put, v.fail)
	}
	v.confirmWarnings(ref.Space, text, func() {
		v.allowAddresses(text, v.fail, func() {
			v.confirmLostEnds(ref.Space, text, func() { v.confirmDroppedTick(ref.Space, text, confirmBacklog) })
		})
	})
}

// confirmWarnings calls next, after asking if a dry run has warnings. It uses the preview, unless
// that is still for an earlier text.
func (v *Rule) confirmWarnings(space, text string, next func()) {
	ask := func(p preview, err error) {
		switch {
		case cause.Has[*admin.TextError](err): // saving would refuse it too, but not in the form's words
			v.fail(err)
		case len(p.warnings) == 0:
			next()
		default:
			paragraphs := strings.Join(v.warningLines(p), "\n\n")
			v.confirmSave("Save a rule that may not work?", paragraphs, next)
		}
	}
	if !v.preview.isRunning() {
		ask(v.previewed, v.previewErr)
		return
	}

	v.preview.request(nil)
	v.showPreview(preview{facts: "Trying the rule on past events…"}, nil)
	v.saveCheck.onResult = func(p preview, err error) {
		if v.text == text {
			v.showPreview(p, err)
		}
		ask(p, err)
	}
	forForm := !v.asText.Checked
	v.saveCheck.request(func(ctx context.Context) (preview, error) { return v.dryRun(ctx, space, text, forForm) })
}

// allowAddresses asks the user to allow the private addresses that a rule calls. It calls
// next once all are allowed, and otherwise onError.
func (v *Rule) allowAddresses(rule string, onError func(error), next func()) {
	v.env.RunAsync(func(ctx context.Context) (func(), error) {
		blocked, err := v.env.Owner.BlockedAddresses(ctx, rule)
		if cause.Has[*admin.TextError](err) {
			return nil, err
		}
		if len(blocked) == 0 {
			return next, nil
		}
		list := strings.Join(blocked, ", ")
		title, text := "Allow rules to call this address?", list+" is on the relay's computer or your local network. All rules will be able to call it."
		if len(blocked) > 1 {
			title, text = "Allow rules to call these addresses?", list+" are on the relay's computer or your local network. All rules will be able to call them."
		}
		onAnswer := func(yes bool) {
			if !yes {
				onError(errors.New("rules are not allowed to call " + list))
				return
			}
			v.env.RunAsync(func(ctx context.Context) (func(), error) {
				return next, v.env.Owner.ChangeResources(ctx, admin.ResourceChange{Allow: blocked})
			}, onError)
		}
		return func() {
			widgets.Confirm(widgets.WindowOf(v.Content), title, text+" You can undo this in Settings.", "Allow", onAnswer)
		}, nil
	}, onError)
}

// sendTest executes the form's action once.
func (v *Rule) sendTest() {
	f := v.ruleForm.action
	onError := func(err error) {
		f.test.Enable()
		if textErr, ok := errors.AsType[*admin.TextError](err); ok && len(f.testRow.form.showErrors(textErr.Mistakes, true)) == 0 {
			f.showResult("", style.ColorMuted)
			f.testRow.form.goToError()
			return
		}
		f.showResult("Test failed: "+cause.Text(err), theme.ColorNameError)
	}
	var invalid mistakes
	v.def.action.validate(&invalid)
	if len(invalid) > 0 {
		onError(&admin.TextError{Mistakes: invalid})
		return
	}
	test := v.actionTest()
	f.test.Disable()
	f.showResult("Sending…", style.ColorMuted)
	v.allowAddresses(test.Rule, onError, func() {
		v.env.RunAsync(func(ctx context.Context) (func(), error) {
			result, err := v.env.Owner.TestAction(ctx, test)
			return func() {
				f.test.Enable()
				f.showResult(result, theme.ColorNameSuccess)
			}, err
		}, onError)
	})
}

// actionTest returns a test with the newest event of the chosen type. It omits the
// condition, which may be incomplete.
func (v *Rule) actionTest() admin.ActionTest {
	const placeholder = "test"
	in := v.def.stream()
	in.Name = cmp.Or(in.Name, placeholder)
	r := simpleRule{name: cmp.Or(v.ref.Name, placeholder), types: placeholder, action: v.def.action}
	if v.def.isState() { // the action may use the variable active
		r.trigger = triggerState
		r.state = simpleState{is: condition{field: "type", op: opExists}, fire: fireStart}
		if v.def.state.fire == fireEnd {
			r.state.fire = fireEnd
		}
	}
	var event string
	if v.ruleForm.usesEvents() {
		r.groupBy, event = v.def.groupBy, string(v.ruleForm.samples.newest)
	}
	return admin.ActionTest{In: in, Rule: r.marshal(), Event: event}
}

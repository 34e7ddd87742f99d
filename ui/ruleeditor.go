package ui

import (
	"context"
	"errors"
	"slices"

	"hearth/relay/console"
)

// blankRule is a new rule without a template.
var blankRule = simpleRule{pattern: patternEach, action: actionNotify}

// ruleEditor creates and edits rules. Its preview is a dry run on past events.
type ruleEditor struct {
	*editor[simpleRule, ruleJSON]
	form      *ruleForm
	typesFrom console.StreamRef // the stream whose event types are suggested
}

// newRuleEditor returns an editor. Call Create or Edit before showing it.
func newRuleEditor(s *env, a console.Automations, list callbacks) *ruleEditor {
	v := &ruleEditor{}
	v.form = newRuleForm(func() { v.onFormChange() })
	v.editor = newEditor(s, list, newFormPanel(v.form.content), editorKind[simpleRule, ruleJSON]{
		noun:        "rule",
		backLabel:   "Rules",
		placeholder: "A dry run on past events appears here.",
		parse:       parseRule,
		readForm:    v.form.value,
		fillForm:    v.form.show,
		onParsed:    v.suggestTypes,
		canPreview:  func(text string) bool { return text != blankRule.marshal(ruleJSON{}) },
		dryRun: func(ctx context.Context, space, text string) (string, error) {
			result, err := a.TryRule(ctx, console.StreamRef{Space: space}, text)
			if errors.Is(err, console.ErrNotFound) {
				return "The stream does not exist yet. The rule starts when it is created.", nil
			}
			return dryRunSummary(result, s.now()), err
		},
		put: func(ctx context.Context, space, text string) (console.RuleRef, error) {
			rule, err := a.PutRule(ctx, console.StreamRef{Space: space}, text)
			return rule.RuleRef, err
		},
	})
	for _, t := range ruleTemplates {
		v.panel.addTemplate(t.title, func() { v.create(&t) })
	}
	return v
}

// create starts a new rule from a template, or a blank one if t is nil.
func (v *ruleEditor) create(t *ruleTemplate) {
	rule := blankRule
	if t != nil {
		rule = t.rule
		rule.name = unusedName(rule.name, v.list.exists)
	}
	eventStreams(v.env, func(streams []string) {
		v.form.streams.suggest(streams)
		if len(rule.streams) == 0 && len(streams) > 0 && v.form.streams.Text == "" {
			v.form.streams.SetText(streams[0])
			v.original = v.source.text.Text // a default is not an unsaved change
		}
	})
	v.openNew(rule)
}

// edit opens an existing rule, which must include its source text.
func (v *ruleEditor) edit(r console.Rule) {
	eventStreams(v.env, v.form.streams.suggest)
	v.openExisting(r.RuleRef, r.Text)
}

// suggestTypes suggests the event types found in the rule's first stream.
func (v *ruleEditor) suggestTypes(rule simpleRule) {
	if len(rule.streams) == 0 {
		return
	}
	stream := console.StreamRef{Space: v.space, Name: rule.streams[0]}
	if v.typesFrom == stream {
		return
	}
	v.typesFrom = stream
	v.env.runAsync(func(ctx context.Context) (func(), error) {
		list, err := v.env.console.Events(ctx, stream, console.EventQuery{Scan: facetScanLimit})
		slices.Sort(list.Types)
		return func() {
			if v.typesFrom == stream {
				v.form.types.suggest(list.Types)
			}
		}, err
	}, func(error) { v.form.types.suggest(nil) }) // the stream may not exist yet
}

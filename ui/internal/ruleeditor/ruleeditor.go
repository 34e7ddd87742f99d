package ruleeditor

import (
	"context"
	"errors"
	"slices"

	"hearth/relay/console"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
)

// blankRule is a new rule without a template.
var blankRule = simpleRule{pattern: patternEach, action: actionNotify}

// Rule creates and edits rules. Its preview is a dry run on past events.
type Rule struct {
	*editor[simpleRule, ruleJSON]
	form      *ruleForm
	typesFrom console.StreamRef // the stream whose event types are suggested
}

// NewRule returns an editor. Call Create or Edit before showing it.
func NewRule(env *shell.Env, a console.Automations, list Callbacks) *Rule {
	v := &Rule{}
	v.form = newRuleForm(func() { v.onFormChange() })
	v.editor = newEditor(env, list, newFormPanel(v.form.content), editorKind[simpleRule, ruleJSON]{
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
			return dryRunSummary(result, env.Now()), err
		},
		put: func(ctx context.Context, space, text string) (console.RuleRef, error) {
			rule, err := a.PutRule(ctx, console.StreamRef{Space: space}, text)
			return rule.RuleRef, err
		},
	})
	for _, t := range Templates {
		v.panel.addTemplate(t.Title, func() { v.Create(&t) })
	}
	return v
}

// Create starts a new rule from a template, or a blank one if t is nil.
func (v *Rule) Create(t *Template) {
	rule := blankRule
	if t != nil {
		rule = t.rule
		rule.name = unusedName(rule.name, v.list.Exists)
	}
	eventStreams(v.env, func(streams []string) {
		v.form.streams.Suggest(streams)
		if len(rule.streams) == 0 && len(streams) > 0 && v.source.text.Text == v.original {
			v.form.streams.SetText(streams[0])
			v.original = v.source.text.Text // a default is not an unsaved change
		}
	})
	v.openNew(rule)
}

// CreateFor starts a new rule for one type of event in a stream.
func (v *Rule) CreateFor(stream console.StreamRef, eventType string) {
	rule := blankRule
	rule.name, rule.streams, rule.types = eventType, []string{stream.Name}, []string{eventType}
	v.Create(&Template{rule: rule})
	v.form.streams.SetText(format.FullName(stream))
}

// Edit opens an existing rule, which must include its source text.
func (v *Rule) Edit(r console.Rule) {
	eventStreams(v.env, v.form.streams.Suggest)
	v.openExisting(r.RuleRef, r.Text)
}

// suggestTypes suggests the event types found in the rule's first stream.
func (v *Rule) suggestTypes(rule simpleRule) {
	if len(rule.streams) == 0 {
		return
	}
	stream := console.StreamRef{Space: v.space, Name: rule.streams[0]}
	if v.typesFrom == stream {
		return
	}
	v.typesFrom = stream
	v.env.RunAsync(func(ctx context.Context) (func(), error) {
		list, err := v.env.Console.Events(ctx, stream, console.EventQuery{Scan: shell.FacetScanLimit})
		slices.Sort(list.Types)
		return func() {
			if v.typesFrom == stream {
				v.form.types.Suggest(list.Types)
			}
		}, err
	}, func(error) { v.form.types.Suggest(nil) }) // the stream may not exist yet
}

// Package ruleeditor implements the editors for rules and schedules.
package ruleeditor

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// Callbacks connects an editor to the list that it was opened from.
type Callbacks struct {
	Exists  func(admin.RuleRef) bool // reports whether a name is taken
	OnSaved func(admin.RuleRef)
	OnClose func() // called after saving or going back
}

// definition is a rule or schedule as typed into a form.
type definition interface {
	ref() admin.RuleRef
	marshal() string
	validate() mistakes
}

// editorKind holds what differs between editing rules and schedules.
type editorKind[D definition] struct {
	noun      string // "rule" or "schedule"
	backLabel string

	parse   func(space, text string) (D, bool)
	newForm func(D) *form
	dryRun  func(ctx context.Context, space, text string, forForm bool) (preview, error) // runs in the background
	save    func(ref admin.RuleRef, text string)                                         // ends with editor.put or editor.fail
}

// editor edits a definition in a form or as text, previews it and saves it. The text is
// what is saved. Switching changes neither the text nor, unless the text was edited, the form.
type editor[D definition] struct {
	env     *shell.Env
	kind    editorKind[D]
	list    Callbacks
	preview livePreview

	previewed  preview     // the last result of preview
	previewErr error       // its error
	saveCheck  livePreview // the dry run before saving; leaving the definition cancels it

	opened    admin.RuleRef // zero for a new definition
	ref       admin.RuleRef // the space and the last known name of text
	original  string        // text before the user's changes
	text      string
	def       D
	form      *form  // edits def; nil until the text fits a form
	formText  string // the text that form represents
	submitted bool   // errors are shown for unedited fields too

	activeScopes string // names those of the opened rule in a sentence; may be empty

	title        *widgets.Label
	templates    *widgets.Button
	templateMenu []*fyne.MenuItem
	asText       *widgets.Check
	save         *widgets.Button
	source       *textArea
	slot         *fyne.Container // holds the form or the source
	footer       *footer
	card         *fyne.Container
	Content      *fyne.Container
}

func newEditor[D definition](env *shell.Env, list Callbacks, kind editorKind[D]) *editor[D] {
	e := &editor[D]{env: env, kind: kind, list: list, title: widgets.Title(""), source: newTextArea()}
	e.preview = livePreview{env: env, onResult: e.showPreview}
	e.saveCheck.env = env
	e.title.Truncate, e.title.TruncateMiddle = true, true
	e.templates = widgets.NewIconButton("Templates", theme.MenuDropDownIcon(), func() {
		widgets.ShowMenu(e.templates, e.templateMenu...)
	})
	e.templates.IconPlacement = widget.ButtonIconTrailingText
	e.asText = widgets.NewCheck("Edit as text", e.switchView)
	e.save = widgets.PrimaryButton("Save", e.submit)
	e.source.Wrapping, e.source.TextStyle.Monospace = fyne.TextWrapOff, true
	e.source.OnChanged = widgets.GuardArg(e.onTextEdit)
	e.footer = newFooter(func(line int) {
		e.asText.SetChecked(true)
		e.source.goTo(line)
	})
	e.slot = container.NewStack(e.source)
	e.card = container.NewBorder(nil, e.footer.content, nil, nil, e.slot)
	back := widgets.NewIconButton(kind.backLabel, theme.NavigateBackIcon(), func() { e.confirmDiscard(e.close) })
	e.Content = widgets.HeaderBody(
		widgets.HBoxGrow(style.SmallGap, 1, back, e.title, e.templates, e.asText, e.save),
		widgets.NewContainer(widgets.TopMargin(12), widgets.Card(e.card)),
	)
	return e
}

func (e *editor[D]) addTemplate(title string, start func()) {
	e.templateMenu = append(e.templateMenu, widgets.NewMenuItem(title, func() { e.confirmDiscard(start) }))
}

// unusedName returns name, with a numeric suffix if it is taken.
func (e *editor[D]) unusedName(space, name string) string {
	free := name
	for n := 2; e.list.Exists(admin.RuleRef{Space: space, Name: free}); n++ {
		free = name + "-" + strconv.Itoa(n)
	}
	return free
}

func (e *editor[D]) openNew(def D) {
	e.opened, e.ref, e.text = admin.RuleRef{}, def.ref(), def.marshal()
	e.setForm(def)
	e.open("New " + e.kind.noun)
}

func (e *editor[D]) openExisting(ref admin.RuleRef, text string) {
	e.opened, e.ref, e.text, e.form = ref, ref, text, nil
	e.open("Edit " + format.RuleName(ref))
}

func (e *editor[D]) open(title string) {
	e.saveCheck.request(nil)
	e.original, e.submitted = e.text, false
	e.title.Set(title)
	e.templates.Hidden = e.opened != admin.RuleRef{}
	e.save.Enable()
	e.footer.show("", nil, style.ColorMuted, nil)
	e.switchView(false)
}

func (e *editor[D]) setForm(def D) { e.def, e.form, e.formText = def, e.kind.newForm(def), e.text }

// switchView shows the text or the form. Text that the form cannot represent stays text.
func (e *editor[D]) switchView(asText bool) {
	unsupported := false
	if !asText && (e.form == nil || e.text != e.formText) {
		def, ok := e.kind.parse(e.ref.Space, e.text)
		if unsupported = !ok; ok {
			e.setForm(def)
		}
	}
	e.asText.Checked = asText || unsupported
	if e.asText.Checked {
		e.source.SetText(e.text)
		e.slot.Objects[0] = widgets.Padded(e.source, style.SmallGap, style.SmallGap)
	} else {
		e.form.layOut()
		e.slot.Objects[0] = e.form.content
	}
	e.check()
	if unsupported {
		e.footer.saveWarning.SetOrHide("The form cannot show this " + e.kind.noun + ": it uses other options or is not valid JSON. Continue as text.")
	}
	e.Content.Refresh()
}

func (e *editor[D]) onFormEdit() {
	e.ref, e.text = e.def.ref(), e.def.marshal()
	e.formText = e.text
	e.form.layOut()
	e.check()
}

func (e *editor[D]) onTextEdit(text string) {
	if text == e.text {
		return
	}
	e.text = text
	if def, ok := e.kind.parse(e.ref.Space, text); ok {
		e.ref = def.ref()
	}
	e.check()
}

// formErrors returns the errors of the form if it is shown.
func (e *editor[D]) formErrors() mistakes {
	if e.asText.Checked {
		return nil
	}
	return e.def.validate()
}

// check updates the warning, the errors and the preview.
func (e *editor[D]) check() {
	e.footer.saveWarning.SetOrHide(e.warning())
	// A dry run does not need the action.
	if slices.ContainsFunc(e.formErrors(), func(m admin.Mistake) bool { return !strings.HasPrefix(m.Place, "then.") }) {
		e.preview.request(nil)
		e.showResult(preview{facts: "A preview appears here when the form is complete."}, nil)
		return
	}
	space, text := e.ref.Space, e.text
	forForm := !e.asText.Checked
	e.preview.request(func(ctx context.Context) (preview, error) { return e.kind.dryRun(ctx, space, text, forForm) })
}

// warning warns if saving would lose a state's end, replace another definition or create a copy.
func (e *editor[D]) warning() string {
	switch {
	case e.ref.Name == "":
	case e.ref == e.opened:
		return strings.TrimSpace(e.activeScopes + " " + editWarning(e.original, e.text, e.activeScopes != ""))
	case e.list.Exists(e.ref):
		return "A " + e.kind.noun + " with this name already exists. Saving replaces it."
	case e.opened != admin.RuleRef{}:
		return "Changing the name creates a new " + e.kind.noun + ": “" + format.RuleName(e.opened) + "” is kept."
	}
	return ""
}

// showPreview displays and keeps the result of a dry run of the current text.
func (e *editor[D]) showPreview(p preview, err error) {
	e.previewErr = err
	e.showResult(p, err)
}

// showResult displays a preview or an error, and the form's errors.
func (e *editor[D]) showResult(p preview, err error) {
	list, color := e.formErrors(), style.ColorMuted
	e.previewed = p
	if err != nil && e.submitted { // before that, the user may still be typing
		color = theme.ColorNameError
	}
	if textErr, ok := errors.AsType[*admin.TextError](err); ok {
		list = append(list, textErr.Mistakes...)
		p = preview{facts: "Correct the marked fields."}
	} else if err != nil {
		p = preview{facts: format.Error(err)}
	}
	if !e.asText.Checked {
		list = e.form.showErrors(list, e.submitted || err != nil && len(e.formErrors()) == 0)
	}
	if len(list) > 0 {
		p = preview{facts: format.Plural(len(list), "problem:", "problems:")}
	}
	e.footer.show(p.facts, e.warningLines(p), color, list)
	for range 2 { // the height of wrapped text is known only after it has a width
		e.card.Layout.Layout(e.card.Objects, e.card.Size())
	}
}

// warningLines returns the warnings of p, each with the label of its row in the form, if it has one.
func (e *editor[D]) warningLines(p preview) (lines []string) {
	for _, w := range p.warnings {
		line := "Warning: "
		if w.Place != "" && e.form != nil {
			if r := e.form.rowAt(w.Place); r != nil && r.label.Text != "" && r.label.Text != "and" {
				line += r.label.Text + ": "
			}
		}
		lines = append(lines, line+w.Reason)
	}
	return lines
}

func (e *editor[D]) submit() {
	if invalid := e.formErrors(); len(invalid) > 0 {
		e.fail(&admin.TextError{Mistakes: invalid})
		return
	}
	e.save.Disable()
	e.kind.save(e.ref, e.text)
}

// put runs save in the background. On success it closes the editor, unless the user has
// changed text in the meantime.
func (e *editor[D]) put(text string, save func(context.Context) (admin.RuleRef, error)) {
	e.env.RunAsync(func(ctx context.Context) (func(), error) {
		ref, err := save(ctx)
		return func() {
			e.save.Enable()
			if e.text == text {
				e.list.OnSaved(ref)
				e.close()
			}
			e.env.Reload()
		}, err
	}, e.fail)
}

// fail shows why the definition was refused.
func (e *editor[D]) fail(err error) {
	e.submitted = true
	e.preview.request(nil) // its result would replace the error
	e.save.Enable()
	e.showResult(preview{}, err)
	if !e.asText.Checked {
		e.form.goToError()
	}
}

// confirmDiscard calls discard, after confirmation if there are unsaved changes.
func (e *editor[D]) confirmDiscard(discard func()) {
	if e.text == e.original {
		discard()
		return
	}
	shell.Confirm(widgets.WindowOf(e.Content), "Discard changes?", "Your unsaved changes will be lost.", "Discard", discard)
}

func (e *editor[D]) close() {
	e.preview.request(nil)
	e.saveCheck.request(nil)
	e.list.OnClose()
}

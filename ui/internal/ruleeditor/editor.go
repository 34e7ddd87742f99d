// Package ruleeditor implements the editors for rules and schedules.
package ruleeditor

import (
	"context"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// Callbacks connects an editor to the list that it was opened from.
type Callbacks struct {
	Exists  func(console.RuleRef) bool // reports whether a name is taken
	OnSaved func(console.RuleRef)
	OnClose func() // called after saving or going back
}

// definition is the part of a JSON document of type J that a form can edit.
type definition[J any] interface {
	definitionName() string
	marshal(base J) string
}

// editorKind holds what differs between editing rules and schedules.
type editorKind[D definition[J], J any] struct {
	noun        string // "rule" or "schedule"
	backLabel   string
	placeholder string // shown while there is nothing to preview

	parse      func(text string) (def D, base J, ok bool)
	readForm   func() (space string, def D)
	fillForm   func(space string, def D)
	onParsed   func(D) // may be nil
	canPreview func(text string) bool

	// dryRun and put run in the background.
	dryRun func(ctx context.Context, space, text string) (summary string, err error)
	put    func(ctx context.Context, space, text string) (console.RuleRef, error)
}

// editor keeps a form and a source text in sync, previews the source and saves it.
type editor[D definition[J], J any] struct {
	env     *shell.Env
	kind    editorKind[D, J]
	list    Callbacks
	preview livePreview

	ref      console.RuleRef // the definition being edited; zero for a new one
	space    string
	original string // the source before the user's changes
	base     J      // the last source that the form could represent
	writing  bool   // the form is updating the source

	title   *widgets.Label
	panel   *formPanel
	source  *sourceEditor
	save    *widget.Button
	Content *fyne.Container
}

func newEditor[D definition[J], J any](env *shell.Env, list Callbacks, panel *formPanel, kind editorKind[D, J]) *editor[D, J] {
	e := &editor[D, J]{env: env, kind: kind, list: list, panel: panel, title: widgets.Bold("")}
	e.preview = livePreview{env: env, onResult: e.showPreview}
	e.title.Truncate, e.title.TruncateMiddle, e.title.SizeName = true, true, theme.SizeNameSubHeadingText
	e.source = newSourceEditor(e.onSourceChange)
	e.save = widgets.NewButton("Save", e.saveSource)
	e.save.Importance = widget.HighImportance
	e.Content = widgets.HeaderBody(
		widgets.HBoxGrow(12, 1, widgets.NewIconButton(kind.backLabel, theme.NavigateBackIcon(), e.back), e.title, e.save),
		widgets.NewContainer(widgets.TopMargin(12), widgets.NewContainer(
			widgets.TwoColumns{},
			widgets.Card(panel.scrolled()),
			widgets.Card(e.source.content),
		)),
	)
	return e
}

// openNew starts a new definition in the default space.
func (e *editor[D, J]) openNew(def D) {
	var empty J
	e.ref, e.space, e.base = console.RuleRef{}, format.DefaultSpace, empty
	e.panel.templates.Show()
	e.open("New "+e.kind.noun, def.marshal(empty))
}

func (e *editor[D, J]) openExisting(ref console.RuleRef, text string) {
	e.ref, e.space = ref, ref.Space
	e.panel.templates.Hide()
	e.open("Edit "+format.RuleName(ref), text)
}

func (e *editor[D, J]) open(title, text string) {
	e.title.Set(title)
	e.source.showMessage("", style.ColorMuted)
	e.save.Enable()
	e.original = text
	if e.source.text.Text == text { // SetText would not call back
		e.onSourceChange(text)
		return
	}
	e.source.text.SetText(text)
}

// onFormChange rewrites the source from the form.
func (e *editor[D, J]) onFormChange() {
	space, def := e.kind.readForm()
	e.space = space
	e.writing = true
	e.source.text.SetText(def.marshal(e.base))
	e.writing = false
}

// onSourceChange updates the preview, and the form unless it caused the change.
func (e *editor[D, J]) onSourceChange(text string) {
	def, base, ok := e.kind.parse(text)
	space := e.space
	if !e.writing {
		if ok {
			e.base = base
			e.kind.fillForm(space, def)
		}
		e.panel.showForm(ok)
	}
	e.panel.warnAboutName(e.kind.noun, console.RuleRef{Space: space, Name: def.definitionName()}, e.ref, e.list.Exists)
	if ok && e.kind.onParsed != nil {
		e.kind.onParsed(def)
	}
	e.panel.content.Refresh()

	if !e.kind.canPreview(text) {
		e.preview.request(nil)
		e.source.showMessage(e.kind.placeholder, style.ColorMuted)
		return
	}
	e.preview.request(func(ctx context.Context) (string, error) { return e.kind.dryRun(ctx, space, text) })
}

func (e *editor[D, J]) showPreview(summary string, err error) {
	if err != nil {
		e.source.showErrors(err, style.ColorMuted) // muted, because the user may still be typing
		return
	}
	e.source.showMessage(summary, theme.ColorNameForeground)
}

func (e *editor[D, J]) saveSource() {
	space, text := e.space, e.source.text.Text
	e.save.Disable()
	e.env.RunAsync(func(ctx context.Context) (func(), error) {
		ref, err := e.kind.put(ctx, space, text)
		return func() {
			e.list.OnSaved(ref)
			e.close()
			e.env.Reload()
		}, err
	}, func(err error) {
		e.save.Enable()
		e.source.showErrors(err, theme.ColorNameError)
	})
}

// back closes the editor, after confirmation if there are unsaved changes.
func (e *editor[D, J]) back() {
	if e.source.text.Text == e.original {
		e.close()
		return
	}
	widgets.Confirm(widgets.WindowOf(e.Content), "Discard changes?", "Your unsaved changes will be lost.", "Discard", func(yes bool) {
		if yes {
			e.close()
		}
	})
}

func (e *editor[D, J]) close() {
	e.preview.request(nil)
	e.list.OnClose()
}

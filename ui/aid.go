package ui

import (
	"context"
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/console"
)

// formPanel is the left half of an editor: the templates and the form.
type formPanel struct {
	templates   *fyne.Container
	form        fyne.CanvasObject
	unsupported *paragraph // replaces the form if it cannot represent the source
	nameWarning *paragraph
	content     *fyne.Container
}

// newFormPanel returns a panel with optional objects below the form.
func newFormPanel(form fyne.CanvasObject, more ...fyne.CanvasObject) *formPanel {
	a := &formPanel{
		templates: vBox(0, caption("Templates")), form: form,
		unsupported: newMessage(colorMuted), nameWarning: newMessage(theme.ColorNameWarning),
	}
	a.content = vBox(gap, append([]fyne.CanvasObject{a.templates, a.unsupported, a.form, a.nameWarning}, more...)...)
	return a
}

func (a *formPanel) addTemplate(title string, start func()) {
	a.templates.Add(padded(newClickable(padded(newLabel(title, theme.ColorNamePrimary), smallGap, 4), start), -smallGap, 0))
}

func (a *formPanel) scrolled() fyne.CanvasObject {
	s := newScroll(padded(a.content, gap, 12))
	return container.NewStack(s, newScrollForwarder(s))
}

// showForm shows the form, or a note if the source is unsupported.
func (a *formPanel) showForm(supported bool) {
	text := ""
	if !supported {
		text = "The text is incomplete or uses options that the form cannot show. Continue in the text editor."
	}
	a.unsupported.setOrHide(text)
	if supported {
		a.form.Show()
	} else {
		a.form.Hide()
	}
}

// warnAboutName warns if saving under ref would replace another definition or create a copy. For a
// new definition, original is zero.
func (a *formPanel) warnAboutName(noun string, ref, original console.RuleRef, exists func(console.RuleRef) bool) {
	text := ""
	switch {
	case ref.Name == "" || ref == original:
	case exists(ref):
		text = "A " + noun + " with this name already exists. Saving replaces it."
	case original != console.RuleRef{}:
		text = "Changing the name creates a new " + noun + ": “" + ruleName(original) + "” is kept."
	}
	a.nameWarning.setOrHide(text)
}

// unusedName returns name, with a numeric suffix if it is taken.
func unusedName(name string, exists func(console.RuleRef) bool) string {
	free := name
	for n := 2; exists(console.RuleRef{Space: defaultSpace, Name: free}); n++ {
		free = name + "-" + number(n)
	}
	return free
}

// eventStreams loads the names of the event streams, with the system stream last.
func eventStreams(s *env, onLoaded func([]string)) {
	s.runAsync(func(ctx context.Context) (func(), error) {
		all, err := s.console.Streams(ctx, console.StreamRef{}, streamPageSize)
		var names []string
		slices.SortStableFunc(all, func(a, b console.Stream) int { return sortGroup(&a) - sortGroup(&b) })
		for _, stream := range all {
			if stream.Kind == console.KindEvents {
				names = append(names, fullName(stream.StreamRef))
			}
		}
		return func() { onLoaded(names) }, err
	}, func(error) {}) // suggestions are optional
}

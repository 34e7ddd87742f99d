package ruleeditor

import (
	"context"
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/console"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// formPanel is the left half of an editor: the templates and the form.
type formPanel struct {
	templates   *fyne.Container
	form        fyne.CanvasObject
	unsupported *widgets.Paragraph // replaces the form if it cannot represent the source
	nameWarning *widgets.Paragraph
	content     *fyne.Container
}

// newFormPanel returns a panel with optional objects below the form.
func newFormPanel(form fyne.CanvasObject, more ...fyne.CanvasObject) *formPanel {
	p := &formPanel{
		templates: widgets.VBox(0, widgets.Caption("Templates")), form: form,
		unsupported: widgets.NewMessage(style.ColorMuted), nameWarning: widgets.NewMessage(theme.ColorNameWarning),
	}
	p.content = widgets.VBox(style.Gap, append([]fyne.CanvasObject{p.templates, p.unsupported, p.form, p.nameWarning}, more...)...)
	return p
}

func (p *formPanel) addTemplate(title string, start func()) {
	p.templates.Add(widgets.Padded(
		widgets.NewClickable(widgets.Padded(widgets.NewLabel(title, theme.ColorNamePrimary), style.SmallGap, 4), start),
		-style.SmallGap, 0,
	))
}

func (p *formPanel) scrolled() fyne.CanvasObject {
	s := widgets.NewScroll(widgets.Padded(p.content, style.Gap, 12))
	return container.NewStack(s, widgets.NewScrollForwarder(s))
}

// showForm shows the form, or a note if the source is unsupported.
func (p *formPanel) showForm(supported bool) {
	text := ""
	if !supported {
		text = "The text is incomplete or uses options that the form cannot show. Continue in the text editor."
	}
	p.unsupported.SetOrHide(text)
	if supported {
		p.form.Show()
	} else {
		p.form.Hide()
	}
}

// warnAboutName warns if saving under ref would replace another definition or create a
// copy. For a new definition, original is zero.
func (p *formPanel) warnAboutName(noun string, ref, original console.RuleRef, exists func(console.RuleRef) bool) {
	text := ""
	switch {
	case ref.Name == "" || ref == original:
	case exists(ref):
		text = "A " + noun + " with this name already exists. Saving replaces it."
	case original != console.RuleRef{}:
		text = "Changing the name creates a new " + noun + ": “" + format.RuleName(original) + "” is kept."
	}
	p.nameWarning.SetOrHide(text)
}

// unusedName returns name, with a numeric suffix if it is taken.
func unusedName(name string, exists func(console.RuleRef) bool) string {
	free := name
	for n := 2; exists(console.RuleRef{Space: format.DefaultSpace, Name: free}); n++ {
		free = name + "-" + format.Number(n)
	}
	return free
}

// eventStreams loads the names of the event streams, with the system stream last.
func eventStreams(env *shell.Env, onLoaded func([]string)) {
	env.RunAsync(func(ctx context.Context) (func(), error) {
		all, err := env.Console.Streams(ctx, console.StreamRef{}, shell.StreamPageSize)
		var names []string
		slices.SortStableFunc(all, func(a, b console.Stream) int { return format.SortGroup(&a) - format.SortGroup(&b) })
		for _, stream := range all {
			if stream.Kind == console.KindEvents {
				names = append(names, format.FullName(stream.StreamRef))
			}
		}
		return func() { onLoaded(names) }, err
	}, func(error) {}) // suggestions are optional
}

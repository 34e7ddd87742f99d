package widgets

import (
	"cmp"
	"slices"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/ui/internal/format"
)

// SuggestEntry is a text field with a drop-down list of suggestions. Typing filters the open list.
type SuggestEntry struct {
	BaseEntry

	// Split, if set, splits the text at its commas. The suggestions are then a tick list.
	Split func(string) []string

	// Note says why the list is incomplete. It may be empty. Set it before calling Suggest.
	Note string

	suggestions []string
	picker      Picker
}

const noSuggestions = "No suggestions yet"

// NewSuggestEntry returns an empty text field with a placeholder.
func NewSuggestEntry(hint string) *SuggestEntry {
	e := &SuggestEntry{}
	open := NewIconButton("", theme.MenuDropDownIcon(), e.showSuggestions)
	open.Importance, e.ActionItem = widget.LowImportance, open
	e.ExtendBaseWidget(e)
	e.SetPlaceHolder(hint)
	return e
}

// Suggest replaces the suggestions. An open list shows them at once; a tick list adds them at its end.
func (e *SuggestEntry) Suggest(list []string) {
	e.suggestions = list
	e.picker.Update()
}

func (e *SuggestEntry) showSuggestions() {
	WindowOf(e).Canvas().Focus(e) // the keyboard returns here
	if e.Split != nil {
		e.showTicks()
	} else {
		e.showList()
	}
}

// showList lists the suggestions. A choice replaces the text.
func (e *SuggestEntry) showList() {
	choice := func(text string) Choice {
		label := format.ShortenMiddle(text, format.MaxLineLen)
		return Choice{Label: label, Name: text, Checked: text == e.Text, Choose: func() { e.SetText(text) }}
	}

	p := &e.picker
	p.Choices = func() (choices []Choice, note string) {
		for _, text := range e.suggestions {
			choices = append(choices, choice(text))
		}
		return choices, e.note(choices)
	}
	p.Other = func(text string) (Choice, bool) {
		c := choice(text)
		c.Label = "Use “" + c.Label + "”"
		return c, true
	}
	p.ShowBelow(e)
}

// note returns the text below the choices.
func (e *SuggestEntry) note(choices []Choice) string {
	if len(choices) == 0 {
		return cmp.Or(e.Note, noSuggestions)
	}
	return e.Note
}

// showTicks lists the chosen names, and then the other suggestions.
func (e *SuggestEntry) showTicks() {
	chosen := e.Split(e.Text)
	if len(chosen) == 1 && e.isSearch(chosen[0]) {
		chosen = nil
	}
	names := slices.Clone(chosen)

	toggle := func(name string) {
		if slices.Contains(chosen, name) {
			chosen = slices.DeleteFunc(chosen, func(other string) bool { return other == name })
		} else {
			chosen = append(chosen, name)
		}
		e.SetText(strings.Join(chosen, ", "))
	}

	p := &e.picker
	p.Multiple = true
	p.Choices = func() (choices []Choice, note string) {
		others := slices.DeleteFunc(slices.Clone(e.suggestions), func(name string) bool { return slices.Contains(names, name) })
		names = append(names, others...)
		for _, name := range names {
			label := format.ShortenMiddle(name, format.MaxLineLen)
			choices = append(choices, Choice{Label: label, Name: name, Checked: slices.Contains(chosen, name), Choose: func() { toggle(name) }})
		}
		return choices, e.note(choices)
	}
	p.Other = func(name string) (Choice, bool) {
		return Choice{Label: "Add “" + format.ShortenMiddle(name, format.MaxLineLen) + "”", Name: name, Choose: func() {
			names = append(names, name)
			toggle(name)
		}}, len(e.Split(name)) == 1
	}
	p.ShowBelow(e)
}

// isSearch reports whether text is only a part of a suggestion. The first tick replaces such text.
func (e *SuggestEntry) isSearch(text string) bool {
	hasText := func(s string) bool { return strings.Contains(strings.ToLower(s), strings.ToLower(text)) }
	return !slices.Contains(e.suggestions, text) && slices.ContainsFunc(e.suggestions, hasText)
}

// TypedShortcut implements fyne.Shortcutable.
func (e *SuggestEntry) TypedShortcut(s fyne.Shortcut) { TypedShortcut(e, &e.Entry, s) }

// TypedKey implements fyne.Focusable.
func (e *SuggestEntry) TypedKey(k *fyne.KeyEvent) { TypedKey(e, &e.Entry, k) }

package ui

import (
	"context"

	"fyne.io/fyne/v2"

	"hearth/relay/console"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// streamsAdvice replaces Streams on a linked computer that is not an administrator, and says how
// to become one. It sends no request to the relay.
type streamsAdvice struct {
	link    console.Link
	text    *widgets.Paragraph
	content fyne.CanvasObject
}

func newStreamsAdvice(env *shell.Env) *streamsAdvice {
	s := &streamsAdvice{link: env.Link, text: widgets.NewParagraph("", style.ColorMuted)}
	connection := widgets.NewButton("Connection", func() { env.Navigate(toConnection) })
	s.content = widgets.VBox(0, widgets.Card(widgets.EmptyState("Streams need an administrator", s.text, widgets.HBoxLeft(connection))))
	return s
}

// Title implements shell.Screen.
func (s *streamsAdvice) Title() string { return streamsTitle }

// Content implements shell.Screen.
func (s *streamsAdvice) Content() fyne.CanvasObject { return s.content }

// NeedsPolling implements shell.Screen.
func (s *streamsAdvice) NeedsPolling() bool { return false }

// Load implements shell.Screen.
func (s *streamsAdvice) Load(context.Context) (func(), error) { return s.update, nil }

// RefreshTimes implements shell.Screen.
func (s *streamsAdvice) RefreshTimes() { s.update() }

func (s *streamsAdvice) update() {
	advice := "turn on Administrator for this computer under Devices on the relay."
	state := s.link.State()
	if state.Status == console.LinkRevoked || state.Access == console.AccessRead { // such a key cannot be promoted
		advice = "pair this computer again with a code for an administrator."
	}
	s.text.Set("To browse streams and refusals here, " + advice)
}

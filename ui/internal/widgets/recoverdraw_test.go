package widgets

import (
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/test"

	"hearth/ui/internal/style"
	"hearth/ui/internal/uitest"
)

// A panic in a layout or renderer is reported once and leaves other widgets working.
func TestDrawPanics(t *testing.T) {
	for name, faulty := range map[string]func() fyne.CanvasObject{
		"layout": func() fyne.CanvasObject { return NewContainer(faultyLayout{}, NewLabel("faulty", style.ColorMuted)) },
		"widget": func() fyne.CanvasObject {
			w := NewLabel("faulty", style.ColorMuted)
			guardRenderer(faultyRenderer{w.CreateRenderer()}).Refresh()
			return w
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := uitest.NewWindow(t)
			SetErrorWindow(w)
			w.SetContent(VBox(0, faulty(), NewLabel("intact", style.ColorMuted)))
			top := w.Canvas().Overlays().Top()
			if top == nil {
				t.Fatal("no dialog")
			}
			uitest.WantText(t, top, "Something went wrong", "Internal error: out of order.", "The relay is still running.")
			test.Tap(uitest.FindButton(t, top, "Close"))
			w.SetContent(VBox(0, faulty(), NewLabel("intact", style.ColorMuted)))
			if w.Canvas().Overlays().Top() != nil {
				t.Error("the panic was reported twice")
			}
			uitest.WantText(t, w.Content(), "intact")
		})
	}
}

type faultyLayout struct{}

func (faultyLayout) MinSize([]fyne.CanvasObject) fyne.Size { panic("out of order") }
func (faultyLayout) Layout([]fyne.CanvasObject, fyne.Size) { panic("out of order") }

type faultyRenderer struct{ fyne.WidgetRenderer }

func (faultyRenderer) Refresh() { panic("out of order") }

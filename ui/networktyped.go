package ui

import (
	"context"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
)

// addressProbe checks for a relay at a typed address, for networks that block mDNS.
type addressProbe struct {
	env      *env
	onResize func()
	field    *entry
	button   *widget.Button
	results  *fyne.Container
	content  *fyne.Container
}

func newAddressProbe(s *env, onResize func()) *addressProbe {
	t := &addressProbe{env: s, onResize: onResize, field: newEntry(), results: vBox(0)}
	t.field.SetPlaceHolder("192.168.1.5:2451")
	t.field.OnSubmitted = guardArg(func(string) { t.run() })
	t.button = newButton("Check address", t.run)
	t.content = vBox(0,
		padded(vBox(6,
			newParagraph("Some networks block discovery. If a relay is missing, enter its address.", colorMuted),
			hBoxLeft(fixedWidth(240, t.field), t.button),
		), gap, 10),
		t.results,
	)
	return t
}

// run probes the address in the background.
func (t *addressProbe) run() {
	address := t.field.Text
	if address == "" || t.button.Disabled() {
		return
	}
	t.button.Disable()
	t.env.runAsync(func(ctx context.Context) (func(), error) {
		check, err := t.env.console.Ask(ctx, address)
		return func() { t.showResult(checkLine(check)) }, err
	}, func(err error) {
		t.showResult(checkLine(console.Check{Title: address, Outcome: console.OutcomeBad, Detail: sentence(err.Error())}))
	})
}

func (t *addressProbe) showResult(line fyne.CanvasObject) {
	t.button.Enable()
	t.results.Objects = []fyne.CanvasObject{widget.NewSeparator(), line}
	t.onResize()
}

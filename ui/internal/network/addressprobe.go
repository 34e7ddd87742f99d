package network

import (
	"context"
	"fmt"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/widget"

	"hearth/internal/connect/netkit"
	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// addressProbe checks for a relay at a typed address, for networks that block mDNS.
type addressProbe struct {
	env      *shell.Env
	onResize func()
	field    *widgets.Entry
	button   *widgets.Button
	results  *fyne.Container
	content  *fyne.Container
}

func newAddressProbe(env *shell.Env, onResize func()) *addressProbe {
	p := &addressProbe{env: env, onResize: onResize, field: widgets.NewEntry(), results: widgets.VBox(0)}
	p.field.SetPlaceHolder(fmt.Sprint("192.168.1.5:", netkit.RelayPort))
	p.field.OnSubmitted = widgets.GuardArg(func(string) { p.run() })
	p.button = widgets.NewButton("Check address", p.run)
	p.content = widgets.VBox(0,
		widgets.Padded(widgets.VBox(6,
			widgets.NewParagraph("Some networks block discovery. If a relay is missing, enter its address.", style.ColorMuted),
			widgets.HBoxLeft(widgets.FixedWidth(240, p.field), p.button),
		), style.Gap, 10),
		p.results,
	)
	return p
}

// run probes the address in the background.
func (p *addressProbe) run() {
	address := p.field.Text
	if address == "" || p.button.Disabled() {
		return
	}
	p.button.Disable()
	p.env.RunAsync(func(ctx context.Context) (func(), error) {
		check, err := p.env.Owner.Ask(ctx, address)
		return func() { p.showResult(checkLine(p.env, check)) }, err
	}, func(err error) {
		p.showResult(checkLine(p.env, admin.Check{Title: address, Outcome: admin.OutcomeBad, Detail: format.Error(err)}))
	})
}

func (p *addressProbe) showResult(line fyne.CanvasObject) {
	p.button.Enable()
	p.results.Objects = []fyne.CanvasObject{widget.NewSeparator(), line}
	p.onResize()
}

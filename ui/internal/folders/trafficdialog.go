package folders

import (
	"context"
	"strings"

	"hearth/relay/admin/computer"
	"hearth/ui/internal/format"
	"hearth/ui/internal/widgets"
)

const trafficTitle = "Limit traffic"

// speedLimits are the choices, in bytes per second.
var speedLimits = []int64{0, 50e3, 100e3, 250e3, 500e3, 1e6, 2e6, 5e6, 10e6}

// describeTraffic names the restrictions that are on.
func describeTraffic(t computer.Traffic, away bool) string {
	var parts []string
	if t.Limit > 0 {
		parts = append(parts, "Limited to "+format.SpeedLimit(t.Limit))
	}
	switch {
	case t.HoldLarge && away:
		parts = append(parts, "Away from home: large files wait")
	case t.HoldLarge:
		parts = append(parts, "Large files only at home")
	}
	return strings.Join(parts, " · ")
}

func describePlace(link computer.LinkStatus, away bool) string {
	switch {
	case link == computer.LinkOff:
		return "The relay runs on this computer, so nothing is held back."
	case link != computer.LinkConnected:
		return "This computer cannot reach the relay now."
	case away:
		return "This computer is away from home now."
	}
	return "This computer is on the home network now."
}

// openTrafficDialog edits the settings for all folders.
func (v *Screen) openTrafficDialog() {
	d := widgets.NewPagedDialog(v.window, trafficTitle, 460, func() {})
	if !d.Open() {
		return
	}
	t, away := v.env.Folders.Traffic()

	var names []string
	for _, n := range speedLimits {
		names = append(names, format.SpeedLimit(n))
	}
	limit := widgets.NewDropDown(names, func(string) {})
	limit.Selected = format.SpeedLimit(t.Limit)

	hold := widgets.NewCheck("Hold back files above 10 MB away from home", func(on bool) { t.HoldLarge = on })
	hold.Checked = t.HoldLarge

	link := computer.LinkOff
	if v.env.Link != nil {
		link = v.env.Link.State().Status
	}

	save := func() {
		if i := limit.SelectedIndex(); i >= 0 { // the file may hold another value
			t.Limit = speedLimits[i]
		}
		d.Close()
		v.run("Cannot change the setting", func(context.Context) error { return v.env.Folders.SetTraffic(t) })
	}
	d.Show(widgets.Page(
		widgets.Field("Speed", limit),
		widgets.SmallPrint("For all folders together, in each direction, also at home. 1 MB/s is 8 Mbit/s."),
		hold,
		widgets.SmallPrint("They wait while the relay is reached through a VPN, a tunnel or the internet, and new ones have no copy there yet. "+describePlace(link, away)),
		widgets.ButtonRow(widgets.NewButton("Cancel", d.Close), widgets.PrimaryButton("Save", save)),
	), nil)
}

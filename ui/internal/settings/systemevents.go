package settings

import (
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/widgets"
)

var systemEventOptions = []widgets.Option[console.SystemEventKind]{
	{Value: console.SystemEventCreated, Name: "New folders and app data"},
	{Value: console.SystemEventMoved, Name: "New entries"},
	{Value: console.SystemEventRefusals, Name: "Refused requests"},
	{Value: console.SystemEventBackups, Name: "Backups"},
	{Value: console.SystemEventChecks, Name: "Verification results"},
	{Value: console.SystemEventDisk, Name: "Disk space"},
	{Value: console.SystemEventDevices, Name: "Devices"},
}

// systemEventSettings selects the system events that the relay publishes.
type systemEventSettings struct {
	checks  map[console.SystemEventKind]*widget.Check
	muted   []console.SystemEventKind // as displayed
	content fyne.CanvasObject

	onChange func(muted []console.SystemEventKind)
	updating bool // suppresses callbacks during programmatic changes
}

func newSystemEventSettings(onChange func(muted []console.SystemEventKind)) *systemEventSettings {
	v := &systemEventSettings{
		checks: make(map[console.SystemEventKind]*widget.Check), onChange: onChange,
	}
	kinds := widgets.VBox(0)
	for _, kind := range systemEventOptions {
		v.checks[kind.Value] = widgets.NewCheck(kind.Name, func(on bool) { v.onSwitch(kind.Value, on) })
		kinds.Add(widgets.HBoxLeft(v.checks[kind.Value]))
	}
	v.content = shell.FormRow("Events to record", "Rules can react to them", kinds)
	return v
}

func (v *systemEventSettings) onSwitch(kind console.SystemEventKind, on bool) {
	if v.updating {
		return
	}
	muted := slices.DeleteFunc(slices.Clone(v.muted), func(k console.SystemEventKind) bool { return k == kind })
	if !on {
		muted = append(muted, kind)
	}
	v.muted = muted
	v.onChange(muted)
}

func (v *systemEventSettings) show(muted console.Value[[]console.SystemEventKind]) {
	v.updating = true
	defer func() { v.updating = false }()
	v.muted = muted.Value
	for kind, check := range v.checks {
		check.SetChecked(!slices.Contains(v.muted, kind))
	}
}

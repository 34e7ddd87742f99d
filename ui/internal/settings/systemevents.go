package settings

import (
	"slices"

	"fyne.io/fyne/v2"

	"hearth/relay/admin"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/widgets"
)

var systemEventOptions = []widgets.Option[admin.SystemEventKind]{
	{Value: admin.SystemEventCreated, Name: "New folders and app data"},
	{Value: admin.SystemEventMoved, Name: "New entries"},
	{Value: admin.SystemEventRefusals, Name: "Refused requests"},
	{Value: admin.SystemEventBackups, Name: "Backups"},
	{Value: admin.SystemEventChecks, Name: "Verification results"},
	{Value: admin.SystemEventDisk, Name: "Disk space"},
	{Value: admin.SystemEventDevices, Name: "Devices"},
}

// systemEventSettings selects the system events that the relay publishes.
type systemEventSettings struct {
	checks  map[admin.SystemEventKind]*widgets.Check
	muted   []admin.SystemEventKind // as displayed
	content fyne.CanvasObject

	onChange func(muted []admin.SystemEventKind)
	updating bool // suppresses callbacks during programmatic changes
}

func newSystemEventSettings(onChange func(muted []admin.SystemEventKind)) *systemEventSettings {
	v := &systemEventSettings{
		checks: make(map[admin.SystemEventKind]*widgets.Check), onChange: onChange,
	}
	kinds := widgets.VBox(0)
	for _, kind := range systemEventOptions {
		v.checks[kind.Value] = widgets.NewCheck(kind.Name, func(on bool) { v.onSwitch(kind.Value, on) })
		kinds.Add(widgets.HBoxLeft(v.checks[kind.Value]))
	}
	v.content = shell.FormRow("Events to record", "Rules can react to them", kinds)
	return v
}

func (v *systemEventSettings) onSwitch(kind admin.SystemEventKind, on bool) {
	if v.updating {
		return
	}
	muted := slices.DeleteFunc(slices.Clone(v.muted), func(k admin.SystemEventKind) bool { return k == kind })
	if !on {
		muted = append(muted, kind)
	}
	v.muted = muted
	v.onChange(muted)
}

func (v *systemEventSettings) show(muted admin.Value[[]admin.SystemEventKind]) {
	v.updating = true
	defer func() { v.updating = false }()
	v.muted = muted.Value
	for kind, check := range v.checks {
		check.SetChecked(!slices.Contains(v.muted, kind))
	}
}

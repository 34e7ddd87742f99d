package ui

import (
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
)

var systemEventOptions = []option[console.Happening]{
	{console.HappeningCreated, "New streams"},
	{console.HappeningMoved, "New entries"},
	{console.HappeningRefusals, "Refused requests"},
	{console.HappeningBackups, "Backups"},
	{console.HappeningChecks, "Verification results"},
	{console.HappeningDisk, "Disk space"},
}

// systemEventSettings selects the system events that the relay publishes.
type systemEventSettings struct {
	checks  map[console.Happening]*widget.Check
	muted   []console.Happening // currently in effect
	origin  *paragraph
	status  *paragraph
	content fyne.CanvasObject

	onChange func(muted []console.Happening)
	updating bool // suppresses callbacks during programmatic changes
}

func newSystemEventSettings(onChange func(muted []console.Happening)) *systemEventSettings {
	v := &systemEventSettings{
		checks: make(map[console.Happening]*widget.Check), onChange: onChange,
		origin: smallPrint(""), status: newParagraph("", theme.ColorNameForeground),
	}
	kinds := vBox(0)
	for _, kind := range systemEventOptions {
		v.checks[kind.value] = newCheck(kind.name, func(on bool) { v.onSwitch(kind.value, on) })
		kinds.Add(hBoxLeft(v.checks[kind.value]))
	}
	v.content = formRow("Events to record", "Published to the _relay stream", kinds, v.origin, v.status)
	return v
}

func (v *systemEventSettings) onSwitch(kind console.Happening, on bool) {
	if v.updating {
		return
	}
	muted := slices.DeleteFunc(slices.Clone(v.muted), func(k console.Happening) bool { return k == kind })
	if !on {
		muted = append(muted, kind)
	}
	v.status.set("")
	v.onChange(muted)
}

func (v *systemEventSettings) show(muted console.Value[[]console.Happening]) {
	v.updating = true
	defer func() { v.updating = false }()
	v.muted = muted.Value
	for kind, check := range v.checks {
		check.SetChecked(!slices.Contains(v.muted, kind))
	}
	v.origin.setOrHide(originNote(muted.Origin))
}

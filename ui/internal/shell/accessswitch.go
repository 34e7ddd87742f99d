package shell

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// OpenWarning explains the risk of network access without keys.
const OpenWarning = "Anyone on this network can read and write all data without an access key. Use this only if you trust every device on the network."

// NameVisibleNote says what sharing reveals.
const NameVisibleNote = "The relay's name is visible on every network that this computer joins."

const requireKeysLabel = "Require a key from every client"

const keysRequiredNote = "Every client needs an access key while “" + requireKeysLabel + "” is on, so this only shares the relay."

// AccessSwitch is a checkbox for a network access setting. It takes effect immediately.
type AccessSwitch struct {
	Check   *widgets.Check
	Note    *widgets.Paragraph // explains the current state
	Content *fyne.Container

	env             *Env
	read            func(admin.Values) switchState
	state           switchState
	saving          bool
	origin, failure *widgets.Paragraph
}

type switchState struct {
	setting admin.Value[bool]
	note    string
	color   fyne.ThemeColorName
}

// NewShareSwitch returns the switch for network access with keys and TLS.
func NewShareSwitch(env *Env) *AccessSwitch {
	s := &AccessSwitch{env: env, read: func(v admin.Values) switchState {
		switch {
		case v.Open.Value && v.RequireKeys && !v.Share.Value:
			return switchState{v.Share, "Devices that you add can still connect, because open access is on (Settings, Advanced).", theme.ColorNameWarning}
		case v.Open.Value && !v.RequireKeys:
			return switchState{v.Share, "Keys are not required, because access without a key is on (Settings, Advanced).", theme.ColorNameError}
		case v.Share.Value:
			return switchState{v.Share, "Only devices that you add can connect. Their traffic is encrypted. " + NameVisibleNote, style.ColorMuted}
		default:
			return switchState{v.Share, "Only apps on this computer can connect.", style.ColorMuted}
		}
	}}
	s.build("Share on this network", func(on bool) { s.save(admin.Change{Share: &on}) })
	return s
}

// NewOpenSwitch returns the switch for network access without keys. Turning it on needs
// confirmation.
func NewOpenSwitch(env *Env, w fyne.Window) *AccessSwitch {
	s := &AccessSwitch{env: env, read: func(v admin.Values) switchState {
		if v.RequireKeys {
			return switchState{v.Open, keysRequiredNote, style.ColorMuted}
		}
		if v.Open.Value {
			return switchState{v.Open, OpenWarning, theme.ColorNameError}
		}
		return switchState{v.Open, "Not recommended: anyone on the network could read and write.", style.ColorMuted}
	}}
	s.build("Allow network access without a key", func(on bool) {
		if !on {
			s.save(admin.Change{Open: &on})
			return
		}
		warning := OpenWarning
		if s.state.note == keysRequiredNote {
			warning = keysRequiredNote + " Without that setting, anyone on this network could read and write."
		}
		s.confirmOpen(w, warning, admin.Change{Open: &on})
	})
	return s
}

// NewRequireKeysSwitch returns the switch for the require_keys setting. Turning it off needs
// confirmation if that opens the relay to the network.
func NewRequireKeysSwitch(env *Env, w fyne.Window) *AccessSwitch {
	var open bool
	s := &AccessSwitch{env: env, read: func(v admin.Values) switchState {
		open = v.Open.Value
		note := "Apps on " + env.RelayPlace() + " need no access key. Turn this on if a tunnel, a container or another user can reach its port."
		if v.RequireKeys {
			note = "Apps on " + env.RelayPlace() + " need an access key from Devices, too. This window, its folders and hooks keep working."
		}
		return switchState{admin.Value[bool]{Value: v.RequireKeys}, note, style.ColorMuted}
	}}
	s.build(requireKeysLabel, func(on bool) {
		if on || !open {
			s.save(admin.Change{RequireKeys: &on})
			return
		}
		s.confirmOpen(w, OpenWarning, admin.Change{RequireKeys: &on})
	})
	return s
}

// confirmOpen saves a change that admits clients without a key, if the user agrees.
func (s *AccessSwitch) confirmOpen(w fyne.Window, warning string, change admin.Change) {
	widgets.Confirm(w, "Allow access without a key?", warning, "Allow", func(yes bool) {
		if yes {
			s.save(change)
		} else {
			s.render()
		}
	})
}

func (s *AccessSwitch) build(label string, onToggle func(bool)) {
	s.Check = widgets.NewCheck(label, onToggle)
	s.Note, s.origin = widgets.NewParagraph("", style.ColorMuted), widgets.SmallPrint("")
	s.failure = widgets.NewMessage(theme.ColorNameError)
	s.Content = widgets.VBox(5, widgets.HBoxLeft(s.Check), s.Note, s.origin, s.failure)
}

// Show displays the saved setting.
func (s *AccessSwitch) Show(values admin.Values) {
	if state := s.read(values); state != s.state {
		s.state = state
		s.render()
	}
}

func (s *AccessSwitch) render() {
	setting := s.state.setting
	s.Check.Checked = setting.Value // SetChecked would call onToggle
	s.Note.SetColored(s.state.note, s.state.color)
	s.origin.SetOrHide("")
	if setting.Fixed() {
		s.Check.Disable()
		s.origin.SetOrHide(format.OriginNote(setting.Origin))
	} else {
		s.Check.Enable()
	}
	s.Content.Refresh()
}

// save ignores a toggle during another save, because the two could apply out of order.
func (s *AccessSwitch) save(change admin.Change) {
	if s.saving {
		return
	}
	s.saving = true
	done := func(err error) {
		s.saving = false
		s.failure.SetOrHide(format.Error(err))
		s.render()
	}
	s.env.ChangeSettings(change, func(values admin.Values, _ string) {
		s.state = s.read(values)
		done(nil)
	}, done)
}

package settings

import (
	"context"
	"time"

	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
)

const savingHint = "Changes are saved at once. Text is saved when you press Enter or leave the field."

// savedTimeout is the minimum time for which "Saved." stays. The next RefreshTimes removes it.
const savedTimeout = 4 * time.Second

// pendingChange is a change that is being saved or waits for its turn.
type pendingChange struct {
	start func(onSaved func(values admin.Values, reply string), onError func(error))
	done  func(error)
	tab   string // where the user made the change
}

// save changes the relay's settings.
func (v *Screen) save(change admin.Change, done func(error)) {
	v.enqueue(func(onSaved func(admin.Values, string), onError func(error)) {
		v.env.ChangeSettings(change, func(values admin.Values, reply string) { onSaved(v.keepDesktop(values), reply) }, onError)
	}, done)
}

// saveLocal calls write to change a setting of a linked computer.
func (v *Screen) saveLocal(write func() error, done func(error)) {
	v.enqueue(func(onSaved func(admin.Values, string), onError func(error)) {
		values := v.values
		v.env.RunAsync(func(context.Context) (_ func(), err error) {
			if err := write(); err != nil {
				return nil, err
			}
			values.Desktop, err = v.env.Link.Desktop()
			return func() {
				v.env.OnSettingsChanged(values)
				onSaved(values, "")
			}, err
		}, onError)
	}, done)
}

func (v *Screen) saveDesktop(c admin.DesktopChange) {
	if v.env.Link == nil {
		v.save(admin.Change{DesktopChange: c}, func(error) {})
		return
	}
	v.saveLocal(func() error { return v.env.Link.ChangeDesktop(c) }, func(error) {})
}

// enqueue starts a change after all earlier ones, and reports the outcome to done and in
// the status line.
func (v *Screen) enqueue(start func(func(admin.Values, string), func(error)), done func(error)) {
	v.pending = append(v.pending, pendingChange{start: start, done: done, tab: v.tab})
	if len(v.pending) == 1 {
		v.saveNext()
	}
}

func (v *Screen) saveNext() {
	next := v.pending[0]
	finish := func(err error) {
		v.pending = v.pending[1:]
		next.done(err)
		if len(v.pending) > 0 {
			v.saveNext()
		} else {
			v.render() // also reverts a rejected choice
		}
	}
	next.start(func(values admin.Values, reply string) {
		v.values = v.withTrayDefault(values)
		if v.tab == next.tab {
			v.status.SetColored("Saved. "+reply, theme.ColorNameSuccess)
			v.savedAt = v.env.Now()
		}
		finish(nil)
	}, func(err error) {
		v.showError(err)
		finish(err)
	})
}

func (v *Screen) showError(err error) {
	v.status.SetColored(format.Error(err), theme.ColorNameError)
	v.savedAt = time.Time{}
}

func (v *Screen) clearStatus() {
	v.status.SetColored(savingHint, style.ColorMuted)
	v.savedAt = time.Time{}
}

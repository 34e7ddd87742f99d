package settings

import (
	"fyne.io/fyne/v2/theme"

	"hearth/relay/console"
	"hearth/ui/internal/format"
)

const savingHint = "Changes are saved at once. Text is saved when you press Enter or leave the field."

// pendingChange is a change that is being saved or waits for its turn.
type pendingChange struct {
	change console.Change
	done   func(error)
}

// save applies a change in the background, after all earlier ones, and reports the
// outcome to done and in the status line.
func (v *Screen) save(change console.Change, done func(error)) {
	v.pending = append(v.pending, pendingChange{change, done})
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
	v.env.ChangeSettings(next.change, func(values console.Values, reply string) {
		v.values = values
		v.status.SetColored("Saved. "+reply, theme.ColorNameSuccess)
		finish(nil)
	}, func(err error) {
		v.showError(err)
		finish(err)
	})
}

func (v *Screen) showError(err error) {
	v.status.SetColored(format.Error(err), theme.ColorNameError)
}

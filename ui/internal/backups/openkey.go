package backups

import (
	"fyne.io/fyne/v2"

	"hearth/ui/internal/shell"
)

// openKeyDialog calls next if there is one, because the bucket's dialog asks for the key itself.
func openKeyDialog(env *shell.Env, w fyne.Window, _ bool, next func()) {
	if next != nil {
		next()
		return
	}
	OpenRecoveryDialog(env, w)
}

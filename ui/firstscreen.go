package ui

import (
	"time"

	"hearth/ui/internal/folders"
)

// folderListWait is how long a linked window waits for the relay's list of folders. A later list
// must not take Overview away from a user who reads it.
const folderListWait = 10 * time.Second

// returnTo shows the screen with a title, if this window has it. A linked window gets most screens
// only with the administrator's rights, so the saved title stays.
func (v *mainWindow) returnTo(title string) {
	if s := v.findScreen(title); s != nil {
		v.displayScreen(s)
	}
}

// chooseFirstScreen moves a new linked window from Overview to Folders if it has a folder to show
// or to join. The relay's list arrives after the window has opened.
func (v *mainWindow) chooseFirstScreen() {
	if v.env.Now().Before(v.firstScreenDeadline) && folders.Any(v.env.Folders) {
		v.displayScreen(v.folders)
	}
}

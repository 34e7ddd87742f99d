package tray

import (
	"fyne.io/fyne/v2"
	"golang.org/x/sys/windows"
)

// Alert shows a message that needs no OpenGL, and waits until the user has closed it.
func Alert(_ fyne.App, title, text string) error {
	const flags = windows.MB_ICONERROR | windows.MB_SETFOREGROUND
	_, err := windows.MessageBox(0, windows.StringToUTF16Ptr(text), windows.StringToUTF16Ptr(title), flags)
	return err
}

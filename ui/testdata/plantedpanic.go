// The tests of the built program add this file to package ui, with scripts/planted-panic.sh.

package ui

import (
	"os"
	"time"

	"fyne.io/fyne/v2"
)

// Fyne's loop panics each time that the file in PLANTED_PANIC appears. If the file says "quit",
// the loop panics when the app quits.
func init() {
	name := os.Getenv("PLANTED_PANIC")
	go func() {
		for range time.Tick(100 * time.Millisecond) {
			text, err := os.ReadFile(name)
			if err != nil || os.Remove(name) != nil {
				continue
			}

			fail := func() { panic("planted") }
			fyne.Do(func() {
				if string(text) != "quit" {
					fail()
				}
				fyne.CurrentApp().Lifecycle().SetOnExitedForeground(func() {
					fyne.Do(fail)
					fail() // the button recovers, and the loop goes on
				})
			})
		}
	}()
}

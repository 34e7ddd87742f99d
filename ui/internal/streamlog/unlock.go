package streamlog

import (
	"hearth/relay/browse"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/widgets"
)

func (v *View) shows(id shell.StreamID) bool { return v.listing != nil && id == shell.IDOf(v.stream) }

// Unlocked reports whether the log decrypts the open stream.
func (v *View) Unlocked() bool { return v.reader != nil && v.reader.Unlocked() }

// ToggleLock asks for the passphrase of the open stream, or forgets its key.
func (v *View) ToggleLock() {
	if v.Unlocked() {
		v.lock()
	} else {
		v.keys.ask(widgets.WindowOf(v.Content), v.stream, v.onUnlocked)
	}
}

// LockAll forgets the keys of all streams, the views of encrypted streams, and a passphrase that is being typed.
func (v *View) LockAll() {
	v.keys.forgetAll()
	v.views.dropEncrypted()
	if v.Unlocked() {
		v.lock()
	}
}

// lock opens the stream again, which drops the view and all plaintext. It does not overwrite the
// freed memory.
func (v *View) lock() {
	v.Close()
	v.keys.forget(shell.IDOf(v.stream))
	v.views.dropUnsaved(shell.IDOf(v.stream))

	v.Open(v.stream)
	v.kind = Encrypted
	v.onChange()
}

// onUnlocked repeats the search and reopens the open entry with the key.
func (v *View) onUnlocked(id shell.StreamID, reader *browse.Reader) {
	if !v.shows(id) {
		return
	}
	if reader == nil {
		v.banner.showNote("This stream holds a synced folder, so it stays locked. Join it under Folders to see its files and history.")
		v.onChange()
		return
	}

	v.keys.add(id, reader)
	v.reader = reader
	v.update()
	if v.pane.position != 0 {
		v.openEntry(v.pane.position, v.list.ScrollTo)
	}
	v.focus(v.filter.text)
	v.onChange()
}

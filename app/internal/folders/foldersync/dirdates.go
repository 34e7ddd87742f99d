package foldersync

import "path"

// dirDates lists the directories whose modification time a round may have to send or set. A
// directory's time travels only with a change within it, because scratch files change it too.
type dirDates struct {
	changed  map[string]bool // they hold a local change
	sent     map[string]bool // they have a version only for their time
	received map[string]bool // they hold a received change, or have a new head
}

func newDirDates() dirDates {
	return dirDates{changed: make(map[string]bool), sent: make(map[string]bool), received: make(map[string]bool)}
}

// receive notes an applied head.
func (d dirDates) receive(head record) {
	if head.Kind == kindDir {
		d.received[head.Path] = true
	}
	if head.Run != 0 { // earlier releases send no time for the parent
		d.received[path.Dir(head.Path)] = true
	}
}

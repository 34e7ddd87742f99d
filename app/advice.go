package main

import (
	"hearth/app/internal/config"
	"hearth/internal/base/lazyregexp"
)

// relayAdvice matches the commands in a relay's advice that must not reach another relay.
var relayAdvice = lazyregexp.New(`"hearth ((?:erase|export|backup --delete-others) [^"]+)"`)

// withDataFlag adds the data folder to these commands, because the relay cannot know the caller's --data.
func withDataFlag(text, folder string) string {
	if !config.HasDatabase(folder) {
		return text
	}
	return config.CompleteCommands(text, relayAdvice(), folder)
}

// dataFolderError applies [withDataFlag] to an error.
type dataFolderError struct {
	err    error
	folder string
}

func (e dataFolderError) Error() string { return withDataFlag(e.err.Error(), e.folder) }
func (e dataFolderError) Unwrap() error { return e.err }

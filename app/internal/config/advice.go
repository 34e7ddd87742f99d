package config

import "hearth/internal/base/lazyregexp"

// relayAdvice matches the commands in a relay's advice that must not reach another relay.
var relayAdvice = lazyregexp.New(`"hearth ((?:erase|export|backup --delete-others) [^"]+)"`)

// WithDataFlag adds the data folder to the commands in a relay's advice,
// because the relay cannot know the caller's --data.
func WithDataFlag(text, folder string) string {
	if !HasDatabase(folder) {
		return text
	}
	return CompleteCommands(text, relayAdvice(), folder)
}

// DataFolderError applies [WithDataFlag] to an error.
type DataFolderError struct {
	Err    error
	Folder string
}

func (e DataFolderError) Error() string { return WithDataFlag(e.Err.Error(), e.Folder) }
func (e DataFolderError) Unwrap() error { return e.Err }

package foldersync

// isLocked reports false, because Windows itself refuses to replace or delete an open database.
func (*tree) isLocked(string) bool { return false }

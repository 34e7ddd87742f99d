package durable

// MakeDataFolder is [MakeFolder] for a folder that holds a database or keys. Windows
// ignores file modes, so there a new or empty folder gets an access list for the current
// user and the system, and the path of a network share yields [errors.ErrUnsupported].
func MakeDataFolder(path string) error { return makeDataFolder(path) }

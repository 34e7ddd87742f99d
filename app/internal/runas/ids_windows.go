package runas

// Owner does nothing on Windows, where new files inherit the folder's permissions.
func Owner(string, bool) error { return nil }

// Caller calls f.
func Caller(f func() error) error { return f() }

// Hint returns "".
func Hint(error) string { return "" }

package durable

import "os"

// CreateScratch is like [os.CreateTemp], but the file vanishes when it is closed, also by a kill.
// Some network shares keep it, so the caller should still remove it after closing it.
func CreateScratch(dir, pattern string) (*os.File, error) {
	file, err := os.CreateTemp(dir, pattern)
	if err != nil {
		return nil, err
	}
	return removeOnClose(file)
}

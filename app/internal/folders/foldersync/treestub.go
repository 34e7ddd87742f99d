package foldersync

import (
	"path"
	"strings"
)

// Before macOS 14, iCloud's placeholder for NAME is a stub, .NAME.icloud.
const stubSuffix = ".icloud"

func isStub(base string) bool {
	return len(base) > len(stubSuffix)+1 && base[0] == '.' && strings.HasSuffix(base, stubSuffix)
}

// stubTarget returns the path for which a stub stands, or else name.
func stubTarget(name string) string {
	dir, base := path.Split(name)
	if !isStub(base) {
		return name
	}
	return dir + base[1:len(base)-len(stubSuffix)]
}

// checkStub fails if a stub stands for name, which is missing from its parent.
func (t *tree) checkStub(parent *directory, name string) error {
	stub := "." + path.Base(name) + stubSuffix
	if onDisk, ok := parent.names[stub]; ok {
		stub = onDisk
	}

	disk := path.Join(parent.disk, stub)
	if t.isAbsent(disk) {
		return nil
	}
	if _, err := t.root.Lstat(disk); err == nil {
		return failFile(name, errPlaceholder)
	}
	return nil
}

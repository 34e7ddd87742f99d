package recovery

import (
	"io/fs"
	"os"
)

// copyOwner has nothing to do, because a new file inherits the access list of its folder.
func copyOwner(*os.File, fs.FileInfo) error { return nil }

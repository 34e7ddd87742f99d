package foldersync

import (
	"errors"
	"io/fs"

	"hearth/internal/base/lazyregexp"
)

// A cloud service replaces a file with a placeholder to save space. Reading it would download
// the content.

var errPlaceholder = errors.New("only a cloud service's placeholder is on this computer; download the file to sync it")

// cloudFolder matches a path within the default folder of a cloud service.
var cloudFolder = lazyregexp.New(`[/\\](Library/Mobile Documents|Library/CloudStorage|iCloud ?Drive|OneDrive( - [^/\\]+)?|Dropbox( \([^/\\]+)?|Google Drive|My Drive|Nextcloud)([/\\]|$)`)

// isRegular reports whether info describes a regular file, which a cloud service may manage.
func isRegular(info fs.FileInfo) bool { return info.Mode().IsRegular() || isCloudFile(info) }

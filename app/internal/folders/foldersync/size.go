package foldersync

import (
	"cmp"
	"context"

	"hearth/internal/base/cause"
)

// maxWarnings keeps the warnings about paths short enough to read. Each cause has one.
const maxWarnings = 10

// Size describes the files of a folder that would be synced.
type Size struct {
	Files   int
	Bytes   int64 // before deduplication and compression
	Skipped int   // oversized files, links, mount points and unreadable directories

	// Warnings are sentences to show before a first sync. They contain untrusted text.
	Warnings []string
}

// Estimate measures a folder without changing it. A maxFileSize of 0 means the default.
func Estimate(ctx context.Context, dir string, maxFileSize int64) (size Size, err error) {
	t, err := openTree(dir, cmp.Or(maxFileSize, MaxFileSizeLimit), nil)
	if err != nil {
		return size, err
	}
	defer t.root.Close()

	if cloudFolder().MatchString(Resolve(dir)) {
		size.Warnings = append(size.Warnings, "The folder seems to belong to a cloud service. Files that are only in the cloud are not synced, and two sync programs on one folder cause conflicts.")
	}

	warned := make(map[string]bool)
	warn := func(name string, err error) {
		if !warned[err.Error()] && len(warned) < maxWarnings {
			warned[err.Error()] = true
			size.Warnings = append(size.Warnings, name+": "+cause.Text(err)+".")
		}
	}

	w := walker{
		tree: t, ignore: new(ignoreRules), ignored: func(string, location) {},
		visit: func(_ string, at location) {
			if !at.info.IsDir() {
				size.Files++
				size.Bytes += at.info.Size()
			}
		},
		skip: func(name string, err error) {
			if isAny(err, errDoubtful, errRepository, errLibrary, errPlaceholder, errBackup) {
				warn(noticePath(name, err), err)
			} else {
				size.Skipped++
			}
		},
	}
	if _, err := w.ignore.load(t, ""); err != nil {
		return size, err
	}

	if w.ignore.scope(".").repository {
		size.Warnings = append(size.Warnings, "The folder is a git repository's own data. Using it on two computers at once corrupts it.")
	}

	if isLibrary(Resolve(dir)) {
		size.Warnings = append(size.Warnings, "The folder is a media library. Using it on two computers corrupts it.")
	}

	w.ignore.syntaxErrors(warn)
	err = w.walkChildren(ctx, ".", ".")
	return size, cmp.Or(err, ctx.Err())
}

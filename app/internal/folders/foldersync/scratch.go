package foldersync

import (
	"path"

	"github.com/git-pkgs/gitignore"
)

// cachePatterns match the files in which file managers describe a directory or its files.
const cachePatterns = ".DS_Store\n._*\nIcon[\r]\nThumbs.db\nehthumbs.db\n[Dd]esktop.ini\n.directory\n"

var (
	caches = newMatcher(cachePatterns)

	// scratch matches the files that would otherwise stay in the history forever. Patterns such
	// as *.tmp, *.part and *~ are missing, because people give such names to real files.
	scratch = newMatcher(cachePatterns +
		"*.crdownload\n*.crswap\n*.opdownload\n*.???.part\n*.????.part\n*.[7gx]z.part\n*.*.download/\n.com.google.Chrome.*\n.org.chromium.Chromium.*\n" + // browsers
		".*.sw[nopx]\n.#*\n\\#*.*#\n*.[a-z]*~\n.*.kate-swp\n.goutputstream-*\n*___jb_tmp___\n*___jb_old___\n" + // editors
		"~$*\n~*.tmp\n*~RF*.TMP\n.~lock.*#\n*.sb-????????-??????\n" + // office suites
		".Trash/\n.Trash-[0-9]*/\n.Trashes/\n$RECYCLE.BIN/\n$Recycle.Bin/\nSystem Volume Information/\n" + // systems
		".Spotlight-V100/\n.fseventsd/\n.TemporaryItems/\n.DocumentRevisions-V100/\n.fuse_hidden*\n.nfs????????????????*\n")
)

func newMatcher(patterns string) *gitignore.Matcher {
	m := gitignore.New("")
	m.AddPatterns([]byte(patterns), "")
	return m
}

func isScratch(name string, isDir bool) bool {
	return scratch.MatchPath(path.Base(name), isDir) || isDir && name == "lost+found"
}

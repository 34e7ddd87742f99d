package foldersync

import (
	"errors"
	"path"
	"slices"
	"strings"

	"hearth/internal/base/cause"
)

var (
	errLibrary = errors.New("the photos or other media in this library are NOT protected by Hearth, because syncing can corrupt a library; " +
		"back it up another way, and add it to " + ignoreName + " to hide this notice. " +
		"The other computers then delete any synced files that you moved into it")
	errRemoteLibrary = cause.New(`the relay has a copy of this library, which is not downloaded and may be out of date`, `"hearth history --to" writes it out`)
)

// libraryExtensions name the directories in which a program keeps media together with a database
// that lists them. Merging two of them file by file loses the media of one.
var libraryExtensions = []string{
	".photoslibrary", ".photolibrary", ".migratedphotolibrary", ".aplibrary", ".migratedaplibrary", // Photos, iPhoto, Aperture
	".lrlibrary", ".cocatalog", // Lightroom, Capture One
	".imovielibrary", ".fcpbundle", ".musiclibrary", ".tvlibrary", // iMovie, Final Cut Pro, Music, TV
}

func isLibrary(name string) bool {
	return slices.Contains(libraryExtensions, strings.ToLower(path.Ext(name)))
}

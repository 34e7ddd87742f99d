package phones

import (
	"io"
	"time"

	"github.com/bep/imagemeta"

	"hearth/app/internal/folders/foldersync"
)

// newFileAge is the age up to which a file may be a copy that the phone's picker has just made. It
// allows for a queue that uploads overnight, and for a clock in the wrong time zone.
const newFileAge = 24 * time.Hour

// exifFormats has the media types that can hold an EXIF date.
var exifFormats = map[string]imagemeta.ImageFormat{
	"image/jpeg": imagemeta.JPEG,
	"image/png":  imagemeta.PNG,
	"image/webp": imagemeta.WebP,
	"image/heic": imagemeta.HEIF,
	"image/heif": imagemeta.HEIF,
	"image/avif": imagemeta.AVIF,
}

// uploadDate returns the date for a complete upload: the browser's date modified, or a photo's
// EXIF date if modified is new or unknown.
func uploadDate(u *foldersync.Upload, name string, modified time.Time) time.Time {
	contentType, _ := mediaType(name)
	format, isPhoto := exifFormats[contentType]
	isOld := modified.Unix() > 0 && time.Since(modified) > newFileAge
	if !isPhoto || isOld {
		return modified
	}

	file, err := u.Open()
	if err != nil {
		return modified // Commit reports a missing file
	}
	defer file.Close()

	taken, err := readDateTaken(file, format)
	if err != nil || taken.Unix() <= 0 || taken.After(time.Now()) {
		return modified
	}
	return taken
}

// readDateTaken returns a photo's EXIF date. A date without a valid offset is in local time.
func readDateTaken(file io.ReadSeeker, format imagemeta.ImageFormat) (time.Time, error) {
	const (
		dateTag   = "DateTimeOriginal"
		offsetTag = "OffsetTimeOriginal"
		layout    = "2006:01:02 15:04:05"
	)

	tags := make(map[string]string)
	_, _ = imagemeta.Decode(imagemeta.Options{ // a date before any damage still counts
		R:               file,
		ImageFormat:     format,
		Sources:         imagemeta.EXIF,
		ShouldHandleTag: func(tag imagemeta.TagInfo) bool { return tag.Tag == dateTag || tag.Tag == offsetTag },
		HandleTag: func(tag imagemeta.TagInfo) error {
			tags[tag.Tag], _ = tag.Value.(string)
			return nil
		},
	})

	taken, err := time.Parse(layout+"Z07:00", tags[dateTag]+tags[offsetTag])
	if err != nil {
		return time.ParseInLocation(layout, tags[dateTag], time.Local)
	}
	return taken, nil
}

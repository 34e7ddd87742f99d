package phones

import (
	"encoding/binary"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// datedPhoto returns the start of a JPEG with an EXIF date of 19 bytes and an offset of 6.
func datedPhoto(date, offset string) string {
	exif := "Exif\x00\x00MM\x00\x2a\x00\x00\x00\x08" +
		"\x00\x01\x87\x69\x00\x04\x00\x00\x00\x01\x00\x00\x00\x1a\x00\x00\x00\x00" + // IFD0 points to the EXIF IFD
		"\x00\x02\x90\x03\x00\x02\x00\x00\x00\x14\x00\x00\x00\x38" +
		"\x90\x11\x00\x02\x00\x00\x00\x07\x00\x00\x00\x4c\x00\x00\x00\x00" +
		date + "\x00" + offset + "\x00"
	header := binary.BigEndian.AppendUint16([]byte("\xff\xd8\xff\xe1"), uint16(2+len(exif)))
	return string(header) + exif
}

func TestUploadTakesEXIFDate(t *testing.T) {
	t.Parallel()
	h, dir := newUploadHome(t)
	photo := datedPhoto("2019:07:14 12:30:00", "+09:00")
	taken := time.Date(2019, 7, 14, 3, 30, 0, 0, time.UTC)
	now := time.Now().Truncate(time.Second)
	lastWeek := now.AddDate(0, 0, -7)

	for _, c := range []struct {
		name, content  string
		modified, want time.Time
	}{
		{"new.JPG", photo, now, taken},
		{"queued.jpeg", photo, now.Add(-8 * time.Hour), taken},
		{"fast-clock.jpg", photo, now.Add(time.Hour), taken},
		{"undated.jpg", photo, time.Unix(0, 0), taken},
		{"1601.jpg", photo, time.Date(1601, 1, 1, 0, 0, 0, 0, time.UTC), taken},
		{"no-offset.jpg", datedPhoto("2019:07:14 12:30:00", "   :  "), now, time.Date(2019, 7, 14, 12, 30, 0, 0, time.Local)},
		{"old.jpg", photo, lastWeek, lastWeek},
		{"other.bin", photo, now, now},
		{"unset.jpg", datedPhoto("0000:00:00 00:00:00", "+00:00"), now, now},
		{"epoch.jpg", datedPhoto("1970:01:01 00:00:00", "+00:00"), now, now},
		{"future.jpg", datedPhoto("2200:01:01 00:00:00", "+00:00"), now, now},
		{"truncated.jpg", photo[:40], now, now},
		{"text.heic", "not a photo", now, now},
		{"empty.png", "", now, now},
	} {
		path := fmt.Sprintf("/.hearth/upload/photos/up/%s?id=%[1]s&size=%d&modified=%d&offset=0", c.name, len(c.content), c.modified.UnixMilli())
		if got := h.phone.do(http.MethodPatch, path, c.content); got.status != http.StatusOK {
			t.Fatalf("%s: %+v", c.name, got)
		}

		info, err := os.Stat(filepath.Join(dir, c.name))
		check(t, err)
		if !info.ModTime().Equal(c.want) {
			t.Errorf("%s has the date %v, want %v", c.name, info.ModTime(), c.want)
		}
	}
}

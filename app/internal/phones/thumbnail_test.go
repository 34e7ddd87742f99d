package phones

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"image"
	"image/color"
	"image/draw"
	"image/gif"
	"image/jpeg"
	"image/png"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

var quarterColors = map[byte]color.RGBA{'r': {255, 0, 0, 255}, 'g': {0, 255, 0, 255}, 'b': {0, 0, 255, 255}, 'w': {255, 255, 255, 255}}

// quarteredPhoto returns a JPEG with an EXIF orientation. Its central square is stored with red
// and green above blue and white, between black margins.
func quarteredPhoto(t testing.TB, orientation byte) []byte {
	photo := image.NewRGBA(image.Rect(0, 0, 192, 64))
	for i, name := range []byte("rgbw") {
		quarter := image.Rect(64, 0, 96, 32).Add(image.Pt(i%2, i/2).Mul(32))
		draw.Draw(photo, quarter, image.NewUniform(quarterColors[name]), image.Point{}, draw.Src)
	}
	var plain bytes.Buffer
	check(t, jpeg.Encode(&plain, photo, nil))

	const exif = "\xff\xe1\x00\x22Exif\x00\x00MM\x00\x2a\x00\x00\x00\x08\x00\x01\x01\x12\x00\x03\x00\x00\x00\x01\x00"
	return slices.Concat(plain.Bytes()[:2], []byte(exif), []byte{orientation}, make([]byte, 6), plain.Bytes()[2:])
}

// cornersOf returns the names of the colors near a thumbnail's corners, row by row.
func cornersOf(t *testing.T, thumbnail []byte) (names string) {
	t.Helper()
	square, err := jpeg.Decode(bytes.NewReader(thumbnail))
	check(t, err)
	if square.Bounds() != image.Rect(0, 0, thumbnailSide, thumbnailSide) {
		t.Fatalf("bounds = %v", square.Bounds())
	}

	for _, at := range []image.Point{{20, 20}, {364, 20}, {20, 364}, {364, 364}} {
		r, g, b, _ := square.At(at.X, at.Y).RGBA()
		for name, c := range quarterColors {
			if c == (color.RGBA{uint8(r >> 15 * 255), uint8(g >> 15 * 255), uint8(b >> 15 * 255), 255}) {
				names += string(name)
			}
		}
	}
	return names
}

func TestThumbnailOrientation(t *testing.T) {
	for orientation, want := range []string{"rgbw", "rgbw", "grwb", "wbgr", "bwrg", "rbgw", "brwg", "wgbr", "gwrb", "rgbw"} {
		photo := quarteredPhoto(t, byte(orientation))
		thumbnail, err := makeThumbnail(bytes.NewReader(photo), int64(len(photo)))
		check(t, err)
		if got := cornersOf(t, thumbnail); got != want {
			t.Errorf("orientation %d: corners %s, want %s", orientation, got, want)
		}
	}
}

func TestThumbnailFormats(t *testing.T) {
	var transparent, huge bytes.Buffer
	check(t, png.Encode(&transparent, image.NewNRGBA(image.Rect(0, 0, 3, 5))))
	redWebP, err := base64.StdEncoding.DecodeString("UklGRhwAAABXRUJQVlA4TA8AAAAvAUAAAAcQ/Y/+ByKi/wEA")
	check(t, err)
	for want, photo := range map[string][]byte{"wwww": transparent.Bytes(), "rrrr": redWebP} {
		thumbnail, err := makeThumbnail(bytes.NewReader(photo), int64(len(photo)))
		check(t, err)
		if got := cornersOf(t, thumbnail); got != want {
			t.Errorf("corners %s, want %s", got, want)
		}
	}

	frame := image.NewPaletted(image.Rect(0, 0, 1, 1), color.Palette{color.White})
	check(t, gif.EncodeAll(&huge, &gif.GIF{Image: []*image.Paletted{frame}, Delay: []int{0}, Config: image.Config{Width: 8000, Height: 8000}}))
	if _, err := makeThumbnail(bytes.NewReader(huge.Bytes()), int64(huge.Len())); err == nil || !strings.Contains(err.Error(), "pixels") {
		t.Errorf("64 megapixels: %v", err)
	}

	const header = "IHDR\x00\x00\x1f\x40\x00\x00\x0f\xa0\x10\x02\x00\x00\x00"
	deep := binary.BigEndian.AppendUint32([]byte("\x89PNG\r\n\x1a\n\x00\x00\x00\x0d"+header), crc32.ChecksumIEEE([]byte(header)))
	if _, err := makeThumbnail(bytes.NewReader(deep), int64(len(deep))); err == nil || !strings.Contains(err.Error(), "pixels") {
		t.Errorf("32 megapixels with 16 bits: %v", err)
	}
}

func TestThumbnailsAreCached(t *testing.T) {
	t.Parallel()
	h := newHome(t)
	get := func() string { return h.phone.do(http.MethodGet, "/.hearth/thumbnail/photos/a.jpg", "").body }

	h.write("a.jpg", string(quarteredPhoto(t, 1)))
	if got := cornersOf(t, []byte(get())); got != "rgbw" {
		t.Errorf("corners %s", got)
	}

	cached, err := filepath.Glob(filepath.Join(h.data, "thumbnails", "*"))
	check(t, err)
	check(t, os.WriteFile(cached[0], []byte("cached"), 0o600))
	if got := get(); got != "cached" {
		t.Error("the thumbnail was made again")
	}

	h.write("a.jpg", "damaged")
	for range 2 {
		if got := get(); got != blankImage {
			t.Errorf("a damaged photo gives %q", got)
		}
	}
}

func TestThumbnailCacheLimit(t *testing.T) {
	dir := t.TempDir()
	const count, cost = 50, 1000 + blockSize

	var c *thumbnailCache
	for i := range count {
		if i%30 == 0 { // a start of the program
			c = newThumbnailCache(dir)
			c.limit = 20 * cost
		}
		path := filepath.Join(dir, fmt.Sprintf("%02d", i))
		check(t, c.store(path, make([]byte, 1000)))
		check(t, os.Chtimes(path, time.Time{}, time.Unix(int64(1e9+i), 0)))

		kept, err := os.ReadDir(dir)
		check(t, err)
		if len(kept) > 20 || len(kept) < min(i+1, 18) || kept[0].Name() != fmt.Sprintf("%02d", i+1-len(kept)) {
			t.Fatalf("after %d thumbnails the cache has %v", i+1, kept)
		}
	}
}

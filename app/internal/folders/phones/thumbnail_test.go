package phones

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"errors"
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
	"testing"
	"time"

	"hearth/internal/testutil/alloctest"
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
	check(t, gif.EncodeAll(&huge, &gif.GIF{Image: []*image.Paletted{frame}, Delay: []int{0}, Config: image.Config{Width: 12000, Height: 12000}}))
	if _, err := makeThumbnail(bytes.NewReader(huge.Bytes()), int64(huge.Len())); !errors.Is(err, errImageTooLarge) {
		t.Errorf("144 megapixels: %v", err)
	}

	const header = "IHDR\x00\x00\x1f\x40\x00\x00\x0f\xa0\x10\x02\x00\x00\x00"
	deep := binary.BigEndian.AppendUint32([]byte("\x89PNG\r\n\x1a\n\x00\x00\x00\x0d"+header), crc32.ChecksumIEEE([]byte(header)))
	if _, err := makeThumbnail(bytes.NewReader(deep), int64(len(deep))); !errors.Is(err, errImageTooLarge) {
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

	check(t, os.WriteFile(cached[0], nil, 0o600)) // a failure of release 0.4
	cornersOf(t, []byte(get()))

	h.write("a.jpg", "damaged")
	for range 2 {
		h.phone.wantGet("/.hearth/thumbnail/photos/a.jpg", http.StatusUnsupportedMediaType)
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

// flatJPEG returns a gray JPEG with three components. Each chroma sample covers n×n pixels.
func flatJPEG(width, height, n int, progressive bool) []byte {
	file := []byte{0xff, 0xd8}
	segment := func(marker byte, content ...byte) {
		file = append(file, 0xff, marker, 0, byte(len(content)+2))
		file = append(file, content...)
	}

	frame := byte(0xc0)
	lastCoefficient := byte(63)
	if progressive {
		frame = 0xc2
		lastCoefficient = 0
	}

	segment(0xdb, make([]byte, 65)...)
	segment(frame, 8, byte(height>>8), byte(height), byte(width>>8), byte(width), 3, 1, byte(n<<4|n), 0, 2, 0x11, 0, 3, 0x11, 0)
	for _, table := range []byte{0x00, 0x10} { // DC and AC, each with one code of one bit
		segment(0xc4, append([]byte{table, 1}, make([]byte, 16)...)...)
	}
	segment(0xda, 3, 1, 0, 2, 0, 3, 0, 0, lastCoefficient, 0)

	blocks := 3 * (width/8 + 2) * (height/8 + 2)
	file = append(file, make([]byte, blocks/4)...)
	return append(file, 0xff, 0xd9)
}

func TestThumbnailBudget(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		width, height, chroma int
		progressive           bool
		want                  error
	}{
		{8160, 6144, 2, false, nil},
		{12000, 9000, 2, false, nil},
		{16382, 3628, 1, false, nil},
		{4032, 3024, 1, true, nil},
		{6000, 4000, 2, true, nil},
		{6000, 4000, 1, true, errImageTooLarge},
		{8000, 6000, 2, true, errImageTooLarge},
		{16320, 12240, 2, false, errImageTooLarge},
	} {
		photo := flatJPEG(c.width, c.height, c.chroma, c.progressive)
		if _, err := inspectImage(bytes.NewReader(photo), int64(len(photo))); !errors.Is(err, c.want) {
			t.Errorf("%+v: got %v", c, err)
		}
	}
}

// adobeRGB starts a JPEG whose components are red, green and blue.
const adobeRGB = "\xff\xd8\xff\xee\x00\x0eAdobe\x00\x64\x00\x00\x00\x00\x00"

// A new version of a decoder could allocate more than the estimate.
func TestCostCoversDecoding(t *testing.T) {
	const side, overhead = 1000, 256 << 10
	var deep bytes.Buffer
	check(t, png.Encode(&deep, image.NewNRGBA64(image.Rect(0, 0, side/2, side/2))))

	for name, photo := range map[string][]byte{
		"baseline":    flatJPEG(side, side, 2, false),
		"progressive": flatJPEG(side, side, 1, true),
		"RGB":         append([]byte(adobeRGB), flatJPEG(side, side, 1, false)[2:]...),
		"16 bits":     deep.Bytes(),
	} {
		encoded, err := inspectImage(bytes.NewReader(photo), int64(len(photo)))
		check(t, err)
		allocated := alloctest.Bytes(func() { _, _, err = image.Decode(bytes.NewReader(photo)) })
		if err != nil || int64(allocated) > encoded.cost+overhead {
			t.Errorf("%s: %d bytes for an estimate of %d: %v", name, allocated, encoded.cost, err)
		}
	}
}

func TestThumbnailWithoutEndMarker(t *testing.T) {
	t.Parallel()
	whole := quarteredPhoto(t, 6)
	for _, trailer := range []string{"", "\x00\x00SEFT", "Motion_Panorama\xff\x19\xff\xda\xff\xffSEFT"} {
		photo := slices.Concat(whole[:len(whole)-2], []byte(trailer))
		thumbnail, err := makeThumbnail(bytes.NewReader(photo), int64(len(photo)))
		check(t, err)
		if got := cornersOf(t, thumbnail); got != "brwg" {
			t.Errorf("trailer %q: corners %s", trailer, got)
		}
	}

	for size := range whole {
		inspectImage(bytes.NewReader(whole), int64(size)) // must not panic
	}
}

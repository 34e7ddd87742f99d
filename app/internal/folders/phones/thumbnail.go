package phones

import (
	"bytes"
	"fmt"
	"image"
	_ "image/gif" // decoder
	"image/jpeg"
	_ "image/png" // decoder
	"io"
	"runtime/debug"

	"github.com/bep/imagemeta"
	"golang.org/x/image/draw"
	"golang.org/x/image/math/f64"
	_ "golang.org/x/image/webp" // decoder
)

const (
	// thumbnailSide is in pixels: a third of a phone's width.
	thumbnailSide = 384

	// largeImageBytes is the cost above which an image's memory is freed at once. A photo of
	// 12 megapixels is below it.
	largeImageBytes = 32 << 20
)

// imageFormats has the media types that get a thumbnail.
var imageFormats = map[string]imagemeta.ImageFormat{
	"image/jpeg": imagemeta.JPEG,
	"image/png":  imagemeta.PNG,
	"image/webp": imagemeta.WebP,
	"image/gif":  imagemeta.GIF,
}

// orientations has, for each EXIF orientation, the matrix that turns a square upright around its center.
var orientations = map[uint16][4]float64{
	1: {1, 0, 0, 1},
	2: {-1, 0, 0, 1},
	3: {-1, 0, 0, -1},
	4: {1, 0, 0, -1},
	5: {0, 1, 1, 0},
	6: {0, -1, 1, 0},
	7: {0, -1, -1, 0},
	8: {0, 1, -1, 0},
}

// makeThumbnail returns the central square of an image as an upright JPEG.
func makeThumbnail(file io.ReaderAt, size int64) (_ []byte, err error) {
	defer func() {
		if value := recover(); value != nil {
			err = fmt.Errorf("the image decoder failed: %v", value)
		}
	}()

	encoded, err := inspectImage(file, size)
	if err != nil {
		return nil, err
	}
	orientation := readOrientation(io.NewSectionReader(file, 0, size), imageFormats["image/"+encoded.format])

	// The collector alone would keep earlier images while this image is decoded, and then let the
	// heap grow to twice its size.
	if encoded.cost > largeImageBytes {
		debug.FreeOSMemory()
		defer debug.FreeOSMemory()
	}

	photo, _, err := image.Decode(encoded.content)
	if err != nil {
		return nil, err
	}

	var out bytes.Buffer
	err = jpeg.Encode(&out, shrink(photo, orientation), &jpeg.Options{Quality: 80})
	return out.Bytes(), err
}

// shrink crops, scales and turns a photo. ApproxBiLinear is fast because it reads only four pixels
// for each one that it writes. The step via twice the size reduces the resulting noise.
func shrink(photo image.Image, orientation uint16) image.Image {
	bounds := photo.Bounds()
	side := min(bounds.Dx(), bounds.Dy())
	corner := bounds.Min.Add(image.Pt(bounds.Dx()-side, bounds.Dy()-side).Div(2))
	square := image.Rect(0, 0, side, side).Add(corner)

	double := image.NewRGBA(image.Rect(0, 0, 2*thumbnailSide, 2*thumbnailSide))
	draw.Draw(double, double.Rect, image.White, image.Point{}, draw.Src) // JPEG has no transparency
	draw.ApproxBiLinear.Scale(double, double.Rect, photo, square, draw.Over, nil)

	m := orientations[orientation]
	turnAndHalve := f64.Aff3{
		m[0] / 2, m[1] / 2, (1 - m[0] - m[1]) * thumbnailSide / 2,
		m[2] / 2, m[3] / 2, (1 - m[2] - m[3]) * thumbnailSide / 2,
	}
	thumbnail := image.NewRGBA(image.Rect(0, 0, thumbnailSide, thumbnailSide))
	draw.ApproxBiLinear.Transform(thumbnail, turnAndHalve, double, double.Rect, draw.Src, nil)
	return thumbnail
}

// readOrientation returns a key of orientations, which is 1 if the image has no valid one.
func readOrientation(file io.ReadSeeker, format imagemeta.ImageFormat) uint16 {
	orientation := uint16(1)
	_, _ = imagemeta.Decode(imagemeta.Options{ // a photo with damaged metadata is still shown
		R:               file,
		ImageFormat:     format,
		Sources:         imagemeta.EXIF,
		ShouldHandleTag: func(tag imagemeta.TagInfo) bool { return tag.Namespace == "IFD0" && tag.Tag == "Orientation" },
		HandleTag: func(tag imagemeta.TagInfo) error {
			value, _ := tag.Value.(uint16)
			if _, ok := orientations[value]; ok {
				orientation = value
			}
			return imagemeta.ErrStopWalking
		},
	})
	return orientation
}

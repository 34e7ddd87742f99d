package phones

import (
	"errors"
	"image"
	"image/color"
	"io"

	"golang.org/x/image/riff"
)

// maxDecodeBytes limits the memory for decoding an image, so that the process stays below 300 MiB.
// It fits a phone's JPEG of 108 megapixels.
const maxDecodeBytes = 192 << 20

// A lossless WebP has groups of five Huffman trees. Only decoding tells their number, and a small
// file can have large trees, so the estimate assumes the most that the decoder accepts.
const (
	maxHuffmanGroups  = 2600
	huffmanGroupBytes = 56 << 10 // 3,136 symbols of 16 bytes, and lookup tables
	maxHuffmanBytes   = maxHuffmanGroups * huffmanGroupBytes
)

var errImageTooLarge = errors.New("decoding the image would take too much memory")

// encodedImage is an image that fits into maxDecodeBytes.
type encodedImage struct {
	content io.Reader
	format  string // as in package image
	cost    int64  // the bytes that decoding allocates, as an upper estimate
}

// inspectImage estimates an image's cost without decoding it.
func inspectImage(file io.ReaderAt, size int64) (encodedImage, error) {
	config, format, err := image.DecodeConfig(io.NewSectionReader(file, 0, size))
	if err != nil {
		return encodedImage{}, err
	}
	pixels := int64(config.Width) * int64(config.Height)
	if pixels > maxDecodeBytes { // the estimates could overflow
		return encodedImage{}, errImageTooLarge
	}

	e := encodedImage{content: io.NewSectionReader(file, 0, size), format: format}
	switch format {
	case "jpeg":
		e.content, e.cost, err = scanJPEG(file, size)
	case "png":
		e.cost, err = pngCost(file, config)
	case "webp":
		e.cost, err = webpCost(file, size, pixels)
	case "gif":
		e.cost = 2 * pixels // an interlaced frame is copied
	default: // the window's toolkit registers further formats
		err = image.ErrFormat
	}

	if err == nil && e.cost > maxDecodeBytes {
		err = errImageTooLarge
	}
	return e, err
}

func pngCost(file io.ReaderAt, config image.Config) (int64, error) {
	var header [29]byte // the signature and IHDR
	if _, err := file.ReadAt(header[:], 0); err != nil {
		return 0, err
	}
	if string(header[12:16]) != "IHDR" {
		return 0, image.ErrFormat
	}

	perPixel := int64(4) // also for gray, which may have a transparent shade
	if _, ok := config.ColorModel.(color.Palette); ok {
		perPixel = 1
	}
	if depth := header[24]; depth == 16 {
		perPixel *= 2
	}

	rows := int64(config.Height) + 2 // with the buffers for filters
	if interlaced := header[28] != 0; interlaced {
		rows = 2*rows + 4 // each pass has its own image and buffers
	}
	return perPixel * rows * int64(config.Width), nil
}

func webpCost(file io.ReaderAt, size, pixels int64) (int64, error) {
	_, chunks, err := riff.NewReader(io.NewSectionReader(file, 0, size))
	for err == nil {
		var id riff.FourCC
		id, _, _, err = chunks.Next()
		switch string(id[:]) {
		case "VP8 ": // lossy; the decoder also holds the compressed data
			return 2*pixels + size, nil
		case "VP8L": // lossless; a palette needs a second image
			return 8*pixels + maxHuffmanBytes, nil
		case "ALPH": // a lossless image beside a lossy image
			return 10*pixels + size + maxHuffmanBytes, nil
		}
	}
	return 0, err
}

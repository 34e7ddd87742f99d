package phones

import (
	"bytes"
	"encoding/binary"
	"errors"
	"image"
	"image/jpeg"
	"io"
	"math/bits"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// losslessWriter writes a VP8L bitstream (RFC 9649, section 3).
type losslessWriter struct {
	data   []byte
	length int // in bits
}

func (w *losslessWriter) put(value, width int) {
	for i := range width {
		if w.length%8 == 0 {
			w.data = append(w.data, 0)
		}
		w.data[w.length/8] |= byte(value>>i&1) << (w.length % 8)
		w.length++
	}
}

// putByteCode writes a prefix code with 256 symbols of 8 bits.
func (w *losslessWriter) putByteCode() {
	w.put(0, 1)    // a normal code
	w.put(12-4, 4) // 12 code lengths follow, of which only the last, 8, is used
	w.put(0, 11*3)
	w.put(1, 3)
	w.put(1|3<<1, 4) // the number of symbols follows in 8 bits
	w.put(256-2, 8)
}

// putZeroCodes writes prefix codes that have only the symbol 0.
func (w *losslessWriter) putZeroCodes(count int) {
	for range count {
		w.put(1, 4)
	}
}

// losslessWebP returns a blank square with the given number of Huffman groups.
func losslessWebP(side, groups int) []byte {
	var w losslessWriter
	w.put(0x2f, 8)
	w.put(side-1, 14)
	w.put(side-1, 14)
	w.put(0, 6)      // no alpha, version 0, no transform, no color cache
	w.put(1|7<<1, 4) // an entropy image with tiles of 512 pixels

	w.put(0, 1) // no color cache
	w.putByteCode()
	w.putByteCode()
	w.putZeroCodes(3)
	tiles := (side + 511) / 512
	for range tiles * tiles {
		w.put(int(bits.Reverse8(byte(groups-1))), 8)
		w.put(int(bits.Reverse8(byte((groups-1)>>8))), 8)
	}

	w.putZeroCodes(5 * groups)
	return webpFile(riffChunk("VP8L", w.data))
}

func riffChunk(id string, content []byte) []byte {
	header := binary.LittleEndian.AppendUint32([]byte(id), uint32(len(content)))
	return slices.Concat(header, content, make([]byte, len(content)%2))
}

func webpFile(chunks ...[]byte) []byte {
	return riffChunk("RIFF", append([]byte("WEBP"), slices.Concat(chunks...)...))
}

func TestWebPBudget(t *testing.T) {
	t.Parallel()
	canvas := riffChunk("VP8X", []byte("\x10\x00\x00\x00\xff\x0f\x00\xff\x0b\x00")) // 4096×3072
	lossy := riffChunk("VP8 ", nil)

	for _, c := range []struct {
		name  string
		photo []byte
		want  error
	}{
		{"lossless, 6 megapixels", losslessWebP(2500, 1), nil},
		{"lossless, 25 megapixels", losslessWebP(5000, 1), errImageTooLarge},
		{"lossy", webpFile(canvas, lossy), nil},
		{"lossy with lossless alpha", webpFile(canvas, riffChunk("ALPH", []byte{1}), lossy), errImageTooLarge},
	} {
		if _, err := inspectImage(bytes.NewReader(c.photo), int64(len(c.photo))); !errors.Is(err, c.want) {
			t.Errorf("%s: got %v, want %v", c.name, err, c.want)
		}
	}
}

// The format allows 65,536 groups, so the estimate relies on the decoder's own limit.
func TestDecoderLimitsHuffmanGroups(t *testing.T) {
	t.Parallel()
	_, _, err := image.Decode(bytes.NewReader(losslessWebP(1, maxHuffmanGroups)))
	check(t, err)

	if _, _, err := image.Decode(bytes.NewReader(losslessWebP(1, maxHuffmanGroups+1))); err == nil {
		t.Errorf("the decoder accepts more than %d groups", maxHuffmanGroups)
	}
}

// pixelBytes returns the size of a decoded image's buffers.
func pixelBytes(photo image.Image) (size int64) {
	for _, field := range reflect.ValueOf(photo).Elem().Fields() {
		if field.Kind() == reflect.Slice {
			size += int64(field.Len())
		}
	}
	return size
}

// FuzzScanJPEG checks that the scanner only cuts a file short, and that it sees the same frame as the decoder.
func FuzzScanJPEG(f *testing.F) {
	f.Add(quarteredPhoto(f, 6))
	f.Add(flatJPEG(40, 24, 1, true))
	f.Add(flatJPEG(40, 24, 2, false))
	f.Add(append([]byte(adobeRGB), flatJPEG(40, 24, 1, false)[2:]...))

	f.Fuzz(func(t *testing.T, file []byte) {
		content, cost, err := scanJPEG(bytes.NewReader(file), int64(len(file)))
		if err != nil {
			return
		}
		scanned, err := io.ReadAll(content)
		check(t, err)
		kept, hasEnd := strings.CutSuffix(string(scanned), "\xff\xd9")
		if cost < 0 || !hasEnd || !strings.HasPrefix(string(file), kept) {
			t.Fatalf("got %q at a cost of %d", scanned, cost)
		}

		if cost > 1<<20 {
			return // too slow to decode
		}
		photo, err := jpeg.Decode(bytes.NewReader(scanned))
		if err == nil && pixelBytes(photo) > cost {
			t.Errorf("%d bytes for an estimate of %d", pixelBytes(photo), cost)
		}
	})
}

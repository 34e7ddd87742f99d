package windowtest

import (
	"bytes"
	"fmt"
	"image"
	"image/draw"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"testing"
	"unicode"
)

// lineText holds the letters and digits of a line, and for each byte the center of its word.
type lineText struct {
	text    string
	offsets []int // from the line's left edge
}

// textLine is a line of text on the display.
type textLine struct {
	lineText
	bounds image.Rectangle
}

type lineKey struct {
	pixels string
	scale  int
}

// lineCache maps a lineKey to its lineText. OCR is slow, and few lines change between steps.
var lineCache sync.Map

// normalizeText drops case, spaces and punctuation, which OCR reads unreliably.
func normalizeText(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, s)
}

// readLines recognizes the text in a frame. It enlarges the text to scale percent, because
// tesseract misreads small letters.
func readLines(t *testing.T, frame *image.Gray, scale int) (lines []textLine) {
	t.Helper()
	var unread []*image.Gray
	var keys []lineKey
	bounds := findLines(frame)
	for _, b := range bounds {
		line := blackOnWhite(frame, b)
		key := lineKey{string(line.Pix), scale}
		if _, known := lineCache.Load(key); !known {
			unread = append(unread, line)
		}
		keys = append(keys, key)
	}
	for i, text := range recognize(t, unread, scale) {
		lineCache.Store(lineKey{string(unread[i].Pix), scale}, text)
	}
	for i, key := range keys {
		text, _ := lineCache.Load(key)
		lines = append(lines, textLine{text.(lineText), bounds[i]})
	}
	return lines
}

// recognize runs tesseract once, with one page per line.
func recognize(t *testing.T, lines []*image.Gray, scale int) []lineText {
	t.Helper()
	if len(lines) == 0 {
		return nil
	}
	const margin = 6
	var pages bytes.Buffer
	for _, line := range lines {
		page := image.NewGray(line.Rect.Inset(-margin))
		draw.Draw(page, page.Rect, image.White, image.Point{}, draw.Src)
		draw.Draw(page, line.Rect, line, image.Point{}, draw.Src)
		fmt.Fprintf(&pages, "P5 %d %d 255\n%s", page.Rect.Dx(), page.Rect.Dy(), page.Pix)
	}
	tiff := filter(t, pages.Bytes(), "convert", "pgm:-", "-resize", strconv.Itoa(scale)+"%", "-depth", "8", "tiff:-")
	table := filter(t, tiff, "tesseract", "-", "-", "--psm", "7", "-c", "tessedit_do_invert=0", "tsv")
	texts := make([]lineText, len(lines))
	for row := range strings.Lines(string(table)) {
		fields := strings.Split(row, "\t")
		var page, left, width int
		if _, err := fmt.Sscan(fields[1]+" "+fields[6]+" "+fields[8], &page, &left, &width); err != nil {
			continue // the header
		}
		line := &texts[page-1]
		for line.text += normalizeText(fields[11]); len(line.offsets) < len(line.text); {
			line.offsets = append(line.offsets, (left+width/2)*100/scale-margin)
		}
	}
	return texts
}

// filter pipes input through an image tool.
func filter(t *testing.T, input []byte, name string, args ...string) []byte {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Stdin, cmd.Env = bytes.NewReader(input), append(os.Environ(), "OMP_THREAD_LIMIT=1")
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v", name, err)
	}
	return out
}

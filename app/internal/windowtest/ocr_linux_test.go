package windowtest

import (
	"fmt"
	"image"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"
	"unicode"

	"hearth/app/internal/apptest"
)

// ocrScale enlarges screenshots, because tesseract misreads small text.
const ocrScale = 2

// screenText holds the letters and digits on a display, with the center of each one's word.
type screenText struct {
	text    string
	centers []image.Point // one per byte of text
}

// normalizeText drops case, spaces and punctuation, which OCR reads unreliably.
func normalizeText(s string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}, s)
}

// readText recognizes the text on the display. Pixels darker than threshold count as ink.
func (d xServer) readText(t *testing.T, threshold string) (s screenText) {
	t.Helper()
	// Tesseract expects dark text on a light background, so solid dark areas such as
	// primary buttons are inverted. They have the most contrast in the blue channel.
	source := "x:root -channel B -separate +channel"
	if *theme == "dark" {
		source = "x:root -channel R -separate +channel -negate"
	}
	args := strings.Fields(source + `
		( +clone -threshold 25% -negate -morphology Open Square:2 -morphology Close Rectangle:1x21 )
		-compose difference -composite`)
	args = append(args, "-resize", strconv.Itoa(100*ocrScale)+"%", "-threshold", threshold, "-depth", "8", "pgm:-")
	ocr := d.command(t, "tesseract", "-", "-", "--psm", "11", "-c", "tessedit_do_invert=0", "tsv")
	ocr.Stdin = strings.NewReader(d.run(t, "convert", args...))
	out, err := ocr.Output()
	if err != nil {
		t.Fatalf("tesseract: %v", err)
	}
	for line := range strings.Lines(string(out)) {
		var box [4]int // left, top, width, height
		fields := strings.Split(line, "\t")
		for i := range box {
			box[i], _ = strconv.Atoi(fields[6+i]) // fails only for the header
		}
		s.text += normalizeText(fields[11])
		for len(s.centers) < len(s.text) {
			s.centers = append(s.centers, image.Pt(box[0]+box[2]/2, box[1]+box[3]/2).Div(ocrScale))
		}
	}
	return s
}

// findText waits until the display shows text and returns the position of each occurrence,
// from top to bottom. It varies the threshold, so that a misreading does not repeat, and
// tries every threshold at least twice, however slow the computer is.
func (d xServer) findText(t *testing.T, text string) []image.Point {
	t.Helper()
	thresholds := []string{"62%", "70%", "55%", "66%", "75%"}
	want, deadline := normalizeText(text), time.Now().Add(apptest.Timeout)
	defer d.saveStep(t, want)
	for attempt := 0; ; attempt++ {
		d.settle(t)
		s := d.readText(t, thresholds[attempt%len(thresholds)])
		var found []image.Point
		for i := range s.text {
			if strings.HasPrefix(s.text[i:], want) {
				found = append(found, s.centers[i+len(want)/2])
			}
		}
		if len(found) > 0 {
			t.Logf("found %q in attempt %d", text, attempt+1)
			slices.SortStableFunc(found, func(a, b image.Point) int { return a.Y - b.Y })
			return found
		}
		if attempt >= 2*len(thresholds) && time.Now().After(deadline) {
			t.Fatalf("timed out waiting for %q; the display shows %q", text, s.text)
		}
	}
}

// settle waits until two frames in a row differ by little more than a blinking cursor, so
// that text does not move after it was read. It gives up on an animation.
func (d xServer) settle(t *testing.T) {
	t.Helper()
	var last string
	for range 6 {
		time.Sleep(400 * time.Millisecond)
		frame, changed := d.run(t, "convert", "x:root", "-sample", "25%", "-depth", "8", "gray:-"), 0
		for i := range len(last) {
			if frame[i] != last[i] {
				changed++
			}
		}
		if last != "" && changed < 50 {
			return
		}
		last = frame
	}
}

var stepCount atomic.Int64

// saveStep saves a screenshot if the -shots flag is set.
func (d xServer) saveStep(t *testing.T, step string) {
	t.Helper()
	if *shots != "" {
		name := fmt.Sprintf("%03d-%s-%s.png", stepCount.Add(1), normalizeText(t.Name()), step)
		d.run(t, "convert", "x:root", "-trim", filepath.Join(*shots, name))
	}
}

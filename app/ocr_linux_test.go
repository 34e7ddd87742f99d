//go:build !headless

package main

import (
	"image"
	"strconv"
	"strings"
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
	args := strings.Fields(`x:root -channel B -separate +channel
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

// waitForText waits until the display shows text and returns its position. It varies the
// threshold, so that a misreading does not repeat, and tries every threshold at least twice,
// however slow the machine is.
func (d xServer) waitForText(t *testing.T, text string) image.Point {
	t.Helper()
	thresholds := []string{"62%", "70%", "55%", "66%", "75%"}
	want, deadline := normalizeText(text), time.Now().Add(apptest.Timeout)
	for attempt := 0; ; attempt++ {
		time.Sleep(time.Second) // cheaper than reading a frame that is about to change
		s := d.readText(t, thresholds[attempt%len(thresholds)])
		if i := strings.Index(s.text, want); i >= 0 {
			t.Logf("found %q in attempt %d", text, attempt+1)
			return s.centers[i+len(want)/2]
		}
		if attempt >= 2*len(thresholds) && time.Now().After(deadline) {
			t.Fatalf("timed out waiting for %q; the display shows %q", text, s.text)
		}
	}
}

// click waits for text and clicks it.
func (d xServer) click(t *testing.T, text string) {
	t.Helper()
	p := d.waitForText(t, text)
	d.run(t, "xdotool", "mousemove", strconv.Itoa(p.X), strconv.Itoa(p.Y), "click", "1")
}

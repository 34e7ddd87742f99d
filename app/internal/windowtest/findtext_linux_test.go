package windowtest

import (
	"bytes"
	"fmt"
	"image"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"hearth/app/internal/apptest"
)

// lookalikes unifies letters that look the same in the window's font.
var lookalikes = strings.NewReplacer("l", "i")

// findText waits until the display shows text and returns the position of each occurrence,
// from top to bottom. It varies the scale, so that a misreading does not repeat, and tries
// every scale at least twice, however slow the computer is.
func (d xServer) findText(t *testing.T, text string) []image.Point {
	t.Helper()
	scales := []int{250, 250, 200, 250, 300, 400, 150}
	want, deadline := normalizeText(text), time.Now().Add(apptest.Timeout)
	defer d.saveStep(t, want)
	for attempt := 0; ; attempt++ {
		frame := d.settledFrame(t)
		lines := readLines(t, frame, scales[attempt%len(scales)])
		if found := locate(lines, want); len(found) > 0 && sameAround(found[0], frame, d.frame(t)) {
			t.Logf("found %q in attempt %d", text, attempt+1)
			return found
		}
		if attempt >= 2*len(scales) && time.Now().After(deadline) {
			var shown []string
			for _, line := range lines {
				shown = append(shown, line.text)
			}
			t.Fatalf("timed out waiting for %q; the display shows %v", text, shown)
		}
	}
}

// locate returns the positions of text, which may continue beside or below a line.
func locate(lines []textLine, text string) (found []image.Point) {
	for _, line := range lines {
		for i := range line.text {
			if startsWith(lines, line, i, lookalikes.Replace(text)) {
				middle := (i + min(i+len(text), len(line.text))) / 2
				found = append(found, line.bounds.Min.Add(image.Pt(line.offsets[middle], line.bounds.Dy()/2)))
			}
		}
	}
	return found
}

// startsWith reports whether text starts at a byte offset of line.
func startsWith(lines []textLine, line textLine, offset int, text string) bool {
	shown := lookalikes.Replace(line.text[offset:])
	if strings.HasPrefix(shown, text) {
		return true
	}
	rest, ok := strings.CutPrefix(text, shown)
	b := line.bounds
	beside := image.Rect(b.Max.X, b.Min.Y, b.Max.X+200, b.Max.Y)
	below := image.Rect(b.Min.X, b.Max.Y, b.Max.X, b.Max.Y+b.Dy())
	return ok && shown != "" && slices.ContainsFunc(lines, func(next textLine) bool {
		return (next.bounds.Overlaps(beside) || next.bounds.Overlaps(below)) && startsWith(lines, next, 0, rest)
	})
}

// sameAround reports whether the text at p is in the same place in both frames.
func sameAround(p image.Point, a, b *image.Gray) bool {
	i := a.PixOffset(p.X, p.Y)
	return bytes.Equal(a.Pix[i-maxWordGap:i+maxWordGap], b.Pix[i-maxWordGap:i+maxWordGap])
}

// frame captures the display in gray.
func (d xServer) frame(t *testing.T) *image.Gray {
	t.Helper()
	frame := image.NewGray(image.Rect(0, 0, screenWidth, screenHeight))
	copy(frame.Pix, d.run(t, "convert", "x:root", "-depth", "8", "gray:-"))
	return frame
}

// settledFrame waits until two frames in a row differ by little more than a blinking cursor,
// so that text does not move after it was read. It gives up on an animation.
func (d xServer) settledFrame(t *testing.T) (last *image.Gray) {
	t.Helper()
	for range 6 {
		time.Sleep(400 * time.Millisecond)
		frame, changed := d.frame(t), 0
		for i := 0; last != nil && i < len(last.Pix); i++ {
			if frame.Pix[i] != last.Pix[i] {
				changed++
			}
		}
		if last != nil && changed < 800 {
			return frame
		}
		last = frame
	}
	return last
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

package windowtest

import (
	"image"
	"slices"
)

// Limits for finding lines of text, in gray levels and pixels.
const (
	minContrast   = 24
	maxStroke     = 18 // a longer vertical edge is a border
	maxWordGap    = 9
	minLineHeight = 7
	maxLineHeight = 32
	linePadding   = 2 // includes dots and antialiasing
)

func distance(a, b uint8) int { return int(max(a, b) - min(a, b)) }

// findStrokes marks the short vertical edges of a frame, which mostly belong to letters.
func findStrokes(frame *image.Gray) []bool {
	width := frame.Stride
	strokes := make([]bool, len(frame.Pix))
	for x := maxWordGap; x < width-maxWordGap; x++ {
		length := 0
		for i := x + width; i < len(strokes)-width; i += width {
			if distance(frame.Pix[i], frame.Pix[i-1]) >= minContrast {
				length++
				continue
			}
			for n := 1; n <= length && length <= maxStroke; n++ {
				strokes[i-n*width] = true
			}
			length = 0
		}
	}
	return strokes
}

// findLines joins neighboring strokes and returns the bounds of each line of text.
func findLines(frame *image.Gray) (lines []image.Rectangle) {
	strokes, width := findStrokes(frame), frame.Stride
	for start := range strokes {
		if !strokes[start] {
			continue
		}
		var line image.Rectangle
		for queue := []int{start}; len(queue) > 0; queue = queue[1:] {
			i := queue[0]
			line = line.Union(image.Rect(0, 0, 1, 1).Add(image.Pt(i%width, i/width)))
			for _, row := range []int{i - width, i, i + width} {
				for j := row - maxWordGap; j <= row+maxWordGap; j++ {
					if strokes[j] {
						strokes[j], queue = false, append(queue, j)
					}
				}
			}
		}
		if line.Dy() >= minLineHeight && line.Dy() <= maxLineHeight && line.Dx() > 3 {
			lines = append(lines, line.Inset(-linePadding).Intersect(frame.Rect))
		}
	}
	return lines
}

// blackOnWhite returns a line of a frame as black text on white, whatever its colors are.
func blackOnWhite(frame *image.Gray, line image.Rectangle) *image.Gray {
	out := &image.Gray{Stride: line.Dx(), Rect: line.Sub(line.Min)}
	for y := line.Min.Y; y < line.Max.Y; y++ {
		out.Pix = append(out.Pix, frame.Pix[frame.PixOffset(line.Min.X, y):][:line.Dx()]...)
	}
	histogram := make([]int, 256)
	for _, level := range out.Pix {
		histogram[level]++
	}
	background := uint8(slices.Index(histogram, slices.Max(histogram)))
	contrast := max(distance(background, slices.Min(out.Pix)), distance(background, slices.Max(out.Pix)))
	for i, level := range out.Pix {
		out.Pix[i] = uint8(255 - 255*distance(level, background)/contrast)
	}
	return out
}

package platform

import (
	"image"
	"math"

	"fyne.io/fyne/v2"
)

// Monitor describes a monitor in screen coordinates.
type Monitor struct {
	WorkArea image.Rectangle // without the taskbar and the panels
	Scale    float32         // that Fyne would choose
	Desktop  float32         // on X11, the desktop's scale from Xft.dpi; otherwise 0
}

// Placement is the place of a window in screen coordinates.
type Placement struct {
	Content   image.Rectangle
	Frame     image.Rectangle // with the title bar and the borders
	Maximized bool
}

// AtLeast returns p with a content of at least the given size.
func (p Placement) AtLeast(size image.Point) Placement {
	growth := image.Pt(max(size.X-p.Content.Dx(), 0), max(size.Y-p.Content.Dy(), 0))
	p.Content.Max = p.Content.Max.Add(growth)
	p.Frame.Max = p.Frame.Max.Add(growth)
	return p
}

// Estimate returns a placement of the given size in the center of m, with a frame that is large
// enough for the usual desktops. It stands in for a window that has not been shown.
func (m Monitor) Estimate(size image.Point) Placement {
	scale := max(m.Scale, m.Desktop)
	title := int(40 * scale)
	border := int(8 * scale)

	corner := m.WorkArea.Min.Add(m.WorkArea.Size().Sub(size).Div(2))
	content := image.Rectangle{Min: corner, Max: corner.Add(size)}
	frame := content.Inset(-border)
	frame.Min.Y = content.Min.Y - title
	return Placement{Content: content, Frame: frame}
}

// room returns the part of the work area that is left for the content of p.
func (m Monitor) room(p Placement) image.Rectangle {
	return image.Rectangle{
		Min: m.WorkArea.Min.Add(p.Content.Min.Sub(p.Frame.Min)),
		Max: m.WorkArea.Max.Sub(p.Frame.Max.Sub(p.Content.Max)),
	}
}

// MaxScale returns the largest scale at which a content of the given size fits into m with the frame
// of p. Like all scales of Fyne, it is a multiple of 0.1.
func (m Monitor) MaxScale(p Placement, content fyne.Size) float32 {
	room := m.room(p).Size()
	scale := min(float32(room.X)/content.Width, float32(room.Y)/content.Height)
	return float32(max(math.Floor(float64(scale)*10), 1) / 10)
}

// Fit returns the content of p, shrunk and moved as little as possible so that its frame lies within the work area.
func (m Monitor) Fit(p Placement) image.Rectangle {
	room := m.room(p)
	size := image.Pt(min(p.Content.Dx(), room.Dx()), min(p.Content.Dy(), room.Dy()))
	corner := image.Pt(
		max(room.Min.X, min(p.Content.Min.X, room.Max.X-size.X)),
		max(room.Min.Y, min(p.Content.Min.Y, room.Max.Y-size.Y)),
	)
	return image.Rectangle{Min: corner, Max: corner.Add(size)}
}

// MonitorOf returns the monitor that shows most of a rectangle, or else the first. monitors must not be empty.
func MonitorOf(monitors []Monitor, r image.Rectangle) Monitor {
	shown := func(m Monitor) int {
		size := m.WorkArea.Intersect(r).Size()
		return size.X * size.Y
	}

	best := monitors[0]
	for _, m := range monitors {
		if shown(m) > shown(best) {
			best = m
		}
	}
	return best
}

// withoutPanels removes the panels from whole monitors. X11 has one work area for all monitors, so a panel on
// a small monitor also cuts a large one. Each side of that area counts only for the monitors that it cuts least.
// A cut of more than a third is no panel, but belongs to a monitor that GLFW does not list.
func withoutPanels(whole []Monitor, shared image.Rectangle) (monitors []Monitor) {
	cuts := func(r image.Rectangle) [4]int {
		return [4]int{shared.Min.X - r.Min.X, shared.Min.Y - r.Min.Y, r.Max.X - shared.Max.X, r.Max.Y - shared.Max.Y}
	}

	for _, m := range whole {
		own := cuts(m.WorkArea)
		limits := [2]int{m.WorkArea.Dx() / 3, m.WorkArea.Dy() / 3}
		for _, other := range whole {
			for side, cut := range cuts(other.WorkArea) {
				isPanel := 0 < own[side] && own[side] <= limits[side%2]
				if !isPanel || 0 <= cut && cut < own[side] {
					own[side] = 0
				}
			}
		}

		m.WorkArea.Min = m.WorkArea.Min.Add(image.Pt(own[0], own[1]))
		m.WorkArea.Max = m.WorkArea.Max.Sub(image.Pt(own[2], own[3]))
		monitors = append(monitors, m)
	}
	return monitors
}

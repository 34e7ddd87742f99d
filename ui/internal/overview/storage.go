package overview

import (
	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"
	"github.com/dustin/go-humanize"

	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// storageParts are the segments of the storage bar.
var storageParts = [...]struct {
	name  string
	color fyne.ThemeColorName
}{
	{"Current files", theme.ColorNamePrimary},
	{"Earlier versions", theme.ColorNameSelection},
	{"Not joined", theme.ColorNameForeground},
	{"Other data", style.ColorMuted},
}

// storageBar shows what uses the relay's disk. It is also the layout of its segments.
type storageBar struct {
	bytes    [len(storageParts)]uint64
	sizes    [len(storageParts)]*widgets.Label
	bar      *fyne.Container
	legend   *fyne.Container
	join     *widgets.Paragraph
	forecast *widgets.Paragraph
	content  fyne.CanvasObject
}

func newStorageBar() *storageBar {
	b := &storageBar{forecast: widgets.SmallPrint(""), legend: container.NewGridWithColumns(3)}
	b.join = widgets.SmallPrint("Join a folder under Folders to get its files on this computer.")
	b.join.Hide()
	b.bar = widgets.NewContainer(b)
	for i, part := range storageParts {
		dot := widgets.NewDot()
		dot.SetFill(part.color)
		b.sizes[i] = widgets.Bold("unknown")
		b.bar.Add(widgets.NewPanel(part.color, style.ColorNone, 2, container.NewStack()))
		b.legend.Add(widgets.VBox(2, widgets.Caption(part.name), widgets.HBox(6, dot, b.sizes[i])))
	}
	b.content = widgets.VBox(0, widget.NewSeparator(), widgets.Padded(
		widgets.VBox(style.SmallGap, b.bar, b.legend, b.join, b.forecast), style.Gap, 10))
	return b
}

// show divides the used bytes. The folders' figures can be ahead of the relay's. Only a computer
// that has joined a folder can tell its current files from its earlier versions.
func (b *storageBar) show(used, current, earlier, unjoined uint64) {
	bytes := [...]uint64{current, earlier, unjoined, used - min(used, current+earlier+unjoined)}
	unknown := unjoined > 0 && current+earlier == 0
	hidden := [...]bool{unknown, unknown, unjoined == 0, false}

	changed := false
	for i, n := range bytes {
		entry := b.legend.Objects[i].(*fyne.Container)
		changed = changed || b.sizes[i].Text != humanize.Bytes(n) || entry.Hidden != hidden[i]
		entry.Hidden = hidden[i]
		b.sizes[i].Set(humanize.Bytes(n))
	}
	if changed {
		b.bytes = bytes
		b.join.Hidden = unjoined == 0
		b.content.Refresh()
	}
}

// MinSize implements fyne.Layout.
func (*storageBar) MinSize([]fyne.CanvasObject) fyne.Size { return fyne.NewSize(0, 10) }

// Layout implements fyne.Layout.
func (b *storageBar) Layout(segments []fyne.CanvasObject, size fyne.Size) {
	total, x := float32(max(1, b.bytes[0]+b.bytes[1]+b.bytes[2]+b.bytes[3])), float32(0)
	for i, segment := range segments {
		width := size.Width * float32(b.bytes[i]) / total
		segment.Move(fyne.NewPos(x, 0))
		segment.Resize(fyne.NewSize(width, size.Height))
		x += width
	}
}

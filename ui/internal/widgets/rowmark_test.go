package widgets

import (
	"strings"
	"testing"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/canvas"

	"hearth/ui/internal/style"
	"hearth/ui/internal/uitest"
)

func TestMarkFollowsText(t *testing.T) {
	uitest.UseApp()
	const width = 200
	row := NewRow(&Columns{List: []Column{{Marked: true, Color: style.ColorMuted}}}, style.RowHeight)
	row.Resize(fyne.NewSize(width, style.RowHeight))

	for _, name := range []string{"notes", strings.Repeat("long", 30)} {
		row.Set(RowState{Cells: []string{name}, Mark: WarningMark})
		text := uitest.FindAll[*canvas.Text](row)[0]
		mark := uitest.FindAll[*canvas.Image](row)[0].Position().X
		gap := mark - text.Position().X - text.MinSize().Width
		if gap < style.SmallGap-1 || mark+markSize > width-style.Gap {
			t.Errorf("the mark is at %v, %v after %q", mark, gap, text.Text)
		}
	}
}

package widgets

import (
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/widget"

	"hearth/internal/base/wording"
	"hearth/ui/internal/style"
)

// PrefetchRows is the distance from the end of a list at which more rows are loaded, so
// that scrolling rarely waits.
const PrefetchRows = 30

// MaxRows limits the length of a list. Fyne positions rows with float32, which represents
// multiples of 32 exactly up to 32 × 2²⁴. A dense row with its separator is 32 high.
const MaxRows = 1 << 24

// RowList is a list whose selection is kept by its model. Inserting or removing rows
// above the selection neither changes it nor scrolls the list.
type RowList struct {
	widget.List
	rows    RowModel
	Height  float32
	focused bool

	// ManualSelect keeps the focus from selecting a row. A window's return to the front also gives
	// the focus. The first visible row is then only marked, until a key selects it.
	ManualSelect bool
	marked       int // the row that shows the focus while none is selected

	Resized    func(fyne.Size) // called on resize; may be nil
	OnScrolled func()          // called when the user scrolls; may be nil

	// OnActivate is called for Enter, and for a double click on a row. It may be nil.
	OnActivate func(i int)
	lastClick  time.Time

	// These may be nil. Set them before the list is shown.
	OnClick func(i int)                   // called after a click has selected a row
	OnMenu  func(i int, at fyne.Position) // called for a right click, the Menu key and Shift+F10
	OnCopy  func(i int)                   // called for Ctrl+C
}

// RowModel supplies the rows and selection of a RowList. Its methods run on the UI thread.
type RowModel interface {
	Count() int
	Row(i int) RowState // the list fills in selection and focus
	SelectedRow() int   // -1 for none
	SelectRow(i int)
}

// NewRowList returns a list whose rows have the given columns and height.
func NewRowList(c *Columns, height float32, rows RowModel) *RowList {
	l := &RowList{}
	l.Configure(c, height, rows)
	l.ExtendBaseWidget(l)
	return l
}

// Configure initializes a RowList that another widget embeds.
func (l *RowList) Configure(c *Columns, height float32, rows RowModel) {
	l.rows, l.Height = rows, height
	l.Length = func() int { return min(rows.Count(), MaxRows) }
	l.CreateItem = func() fyne.CanvasObject {
		if l.OnMenu != nil {
			return newMenuRow(l, c)
		}
		return NewRow(c, l.Height)
	}
	l.UpdateItem = func(i widget.ListItemID, o fyne.CanvasObject) {
		row, ok := o.(*Row)
		if !ok {
			row = o.(*menuRow).use(i)
		}

		err := RecoverPanic(func() {
			s := rows.Row(i)
			selected := rows.SelectedRow()
			marked := l.ManualSelect && selected < 0 && i == l.marked
			s.selected = i == selected
			s.focused = l.focused && (s.selected || marked)
			row.Set(s)
		})
		if err != nil { // report it in the row instead of opening a dialog per row
			row.Set(RowState{Cells: []string{wording.ErrorSentence(err)}, IsError: true})
		}
	}
	l.OnSelected = GuardArg(func(i widget.ListItemID) {
		l.UnselectAll() // Fyne selects by index, which would not follow the data
		l.click(i)
	})
}

func (l *RowList) click(i int) {
	double := i == l.rows.SelectedRow() && time.Since(l.lastClick) < fyne.CurrentApp().Driver().DoubleTapDelay()
	l.lastClick = time.Now()
	l.selectRow(i)

	switch {
	case double && l.OnActivate != nil:
		l.OnActivate(i)
	case l.OnClick != nil:
		l.OnClick(i)
	}
}

// Refresh implements fyne.Widget.
func (l *RowList) Refresh() {
	if l.ManualSelect {
		l.marked = l.firstVisible()
	}
	l.List.Refresh()
}

// Resize resizes the list and calls Resized.
func (l *RowList) Resize(size fyne.Size) {
	if l.Resized != nil && size != l.Size() {
		GuardArg(l.Resized)(size)
	}
	l.List.Resize(size)
}

// CreateRenderer implements fyne.Widget. Fyne's list does not report scrolling, but its scroller does.
func (l *RowList) CreateRenderer() fyne.WidgetRenderer {
	r := l.List.CreateRenderer()
	scroller := r.Objects()[0].(*container.Scroll)
	scroller.Offset.Y = l.GetScrollOffset() // Fyne drops the renderer of a list that is off screen for a minute

	updateRows := scroller.OnScrolled
	scroller.OnScrolled = GuardArg(func(offset fyne.Position) {
		updateRows(offset)
		l.scrolled()
	})
	return guardRenderer(r)
}

func (l *RowList) scrolled() {
	if l.OnScrolled != nil {
		l.OnScrolled()
	}
}

// Center scrolls row i to the middle of the list.
func (l *RowList) Center(i int) {
	l.Refresh() // the scroller must know the number of rows
	above := int(l.Size().Height/(l.Height+1)) / 2
	l.ScrollToOffset(float32(i-above) * (l.Height + 1))
}

// WithHeader returns the list's content below a header.
func (l *RowList) WithHeader(header fyne.CanvasObject) fyne.CanvasObject {
	return HeaderBody(VBox(0, header, widget.NewSeparator()), l.Content())
}

// Content returns the list without padding between its rows.
func (l *RowList) Content() fyne.CanvasObject {
	return container.NewThemeOverride(l, style.ListTheme{})
}

func (l *RowList) selectRow(i int) {
	l.rows.SelectRow(i)
	l.Refresh()
}

// PreserveScroll compensates for rows inserted at the top, or removed if rows is
// negative. A list scrolled to the top stays there to show new rows.
func (l *RowList) PreserveScroll(rows int) {
	if offset := l.GetScrollOffset(); offset > 0 && rows != 0 {
		l.ScrollToOffset(offset + float32(rows)*(l.Height+1))
	}
}

// FocusGained marks the selected row, and selects the first visible row if none is.
func (l *RowList) FocusGained() {
	l.focused = true
	if !l.ManualSelect && l.rows.SelectedRow() < 0 && l.Length() > 0 {
		GuardArg(l.rows.SelectRow)(l.firstVisible())
	}
	l.Refresh()
}

func (l *RowList) firstVisible() int {
	return min(int((l.GetScrollOffset()+l.Height)/(l.Height+1)), l.Length()-1)
}

// FocusLost removes the focus marker.
func (l *RowList) FocusLost() {
	l.focused = false
	l.Refresh()
}

// TypedKey moves the selection.
func (l *RowList) TypedKey(e *fyne.KeyEvent) {
	last := l.Length() - 1
	page := max(1, int(l.Size().Height/(l.Height+1))-1)
	i := l.rows.SelectedRow()
	enter := e.Name == fyne.KeyReturn || e.Name == fyne.KeyEnter
	canSelect := l.ManualSelect && i < 0 && last >= 0
	if canSelect && (enter || IsMenuKey(e.Name)) {
		i = l.firstVisible()
		GuardArg(l.selectRow)(i)
	}
	if enter && i >= 0 && l.OnActivate != nil {
		GuardArg(l.OnActivate)(i)
		return
	}
	if IsMenuKey(e.Name) && i >= 0 && l.OnMenu != nil {
		l.openMenuBelow(i)
		return
	}

	if i < 0 {
		i = l.firstVisible() - 1
	}
	switch e.Name {
	case fyne.KeyDown:
		i++
	case fyne.KeyUp:
		i--
	case fyne.KeyPageDown:
		i += page
	case fyne.KeyPageUp:
		i -= page
	case fyne.KeyHome:
		i = 0
	case fyne.KeyEnd:
		i = last
	default:
		ForwardKey(l, e)
		return
	}
	if last < 0 {
		return
	}
	i = min(max(i, 0), last)
	l.ScrollTo(i)
	GuardArg(l.selectRow)(i)
}

// TypedRune forwards the character to the window.
func (l *RowList) TypedRune(r rune) { ForwardRune(l, r) }

// Loading returns the placeholder for something that has not loaded yet, such as "backups".
func Loading(what string) *fyne.Container {
	return VBox(0, NewLabel("Loading "+what+"…", style.ColorMuted))
}

package style

// Sizes in Fyne's device-independent pixels.
const (
	Gap            = 16 // between cards, and their padding
	SmallGap       = 8  // between related items
	CornerRadius   = 8  // of cards
	ControlRadius  = 6  // of buttons, fields and the focus ring
	RowHeight      = 36 // without the separator
	DenseRowHeight = 31 // 32 with the separator; see widgets.MaxRows
)

// TwoLineRowHeight is 48 with the separator, a multiple of 16; see widgets.MaxRows.
const TwoLineRowHeight = 47

// ReadableWidth is the maximum width of a comfortable line of text.
const ReadableWidth = 700

// SelectWidth fits every refusal code and most names and addresses.
const SelectWidth = 158

// ProgressBarHeight is the height of a slim progress bar.
const ProgressBarHeight = 6

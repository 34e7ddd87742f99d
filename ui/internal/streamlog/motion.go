package streamlog

// motion holds back background work while the user moves the rows. Use it on the UI thread.
type motion struct {
	offset float32 // of the list
	moved  func()  // notes that the user has moved the rows or the selection
}

// scrolledTo is like moved, but ignores an unchanged offset, which Fyne reports when rows arrive.
func (m *motion) scrolledTo(offset float32) {
	if offset != m.offset {
		m.offset = offset
		m.moved()
	}
}

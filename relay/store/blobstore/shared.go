package blobstore

// NewSharedDirectory is like [NewDirectory] for a store that other processes write to as well.
// It never removes their temporary files.
func NewSharedDirectory(root string) *Directory {
	d := NewDirectory(root)
	d.started.Do(func() {})
	return d
}

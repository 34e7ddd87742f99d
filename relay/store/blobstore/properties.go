package blobstore

// Properties describe how a [Store] differs from others.
type Properties struct {
	MeteredReads   bool // reading a blob costs money
	VerifiesWrites bool // the server checks what it receives, so a put need not be read back
	NeedsSize      bool // a put of unknown size holds the whole blob in memory
	Lazy           bool // the store may not exist until its first blob, and is offline until then
	OnDisk         bool // the blobs are in this computer's file system
}

// PropertiesOf returns the properties of s. It is not a method, because other packages may
// implement [Store].
func PropertiesOf(s Store) Properties {
	if _, ok := s.(*Bucket); ok {
		return Properties{MeteredReads: true, VerifiesWrites: true, NeedsSize: true}
	}
	return Properties{Lazy: true, OnDisk: true}
}

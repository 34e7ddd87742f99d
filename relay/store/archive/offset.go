package archive

// Offset returns the number of bytes up to the end of the last record. Unless the archive is
// compressed, the content of a blob ends there.
func (r *Reader) Offset() int64 { return r.offset }

package foldersync

import "errors"

// job is the upload or the download of one large file. It moves only content: a later merge of
// the path decides what becomes of it.
type job struct {
	file        local // as the merge has found it
	contentSize int64
	foundAt     int64 // when a round first found the job, in Unix seconds

	staged  *stagedFile // nil in an upload
	former  location    // a file under another name whose metadata the new file takes
	present int64       // bytes from an earlier download

	transfer *transfer // nil while it is queued

	// The results, which belong to the transfer until it has ended.
	chunks []chunk // of an upload that has read its file
	err    error   // the [*fileError] of one that could not
}

func (j *job) isUpload() bool { return j.staged == nil }

// content returns the chunks of the local file, or nil if it has not been read.
func (j *job) content() []chunk {
	if j.chunks != nil {
		return j.chunks
	}
	return j.file.Chunks
}

// hasEnded reports whether the results are ready.
func (j *job) hasEnded() bool { return j.transfer != nil && j.transfer.collected }

// succeeded reports whether the transfer has ended without an error that affects all of its jobs.
func (j *job) succeeded() bool { return j.hasEnded() && j.transfer.err == nil }

// read passes the chunks of the file to visit. It returns only errors that are not about the file.
func (j *job) read(t *tree, visit func(chunk, []byte) error) error {
	var chunks []chunk
	err := t.checkStamp(j.file)
	if err == nil {
		chunks, err = t.split(j.file, visit)
	}

	if _, ok := errors.AsType[*fileError](err); ok {
		j.err = err
		return nil
	}
	if err == nil {
		j.chunks = chunks
	}
	return err
}

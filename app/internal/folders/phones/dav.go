package phones

import (
	"io"
	"net/http"
	"strings"

	"hearth/app/internal/folders/foldersync"
	"hearth/relay/guard"
)

// putBufferSize is the number of bytes that PUT writes to disk at a time.
const putBufferSize = 256 << 10

var errMethod = &refusal{http.StatusMethodNotAllowed, "This method is not supported here."}

// serveDAV answers WebDAV class 1 (RFC 4918) without PROPPATCH, except for GET and HEAD.
func serveDAV(w http.ResponseWriter, r *request) {
	allowed := "OPTIONS, GET, HEAD, PROPFIND"
	if !r.phone.ReadOnly {
		allowed += ", PUT, DELETE, MKCOL, MOVE, COPY"
	}
	w.Header().Set("Allow", allowed)
	w.Header().Set("Cache-Control", "no-cache")
	w.Header()["DAV"] = []string{"1"} // Set would spell it Dav

	switch r.Method {
	case http.MethodOptions:
		w.WriteHeader(http.StatusOK)
		return
	case "PROPFIND":
		if err := propfind(w, r); err != nil {
			refuse(w, r.Request, err)
		}
		return
	}

	created, err := applyChange(w, r)
	renewDeadline(w) // an upload or a copy can outlast it
	switch {
	case err != nil:
		refuse(w, r.Request, err)
	case created:
		w.WriteHeader(http.StatusCreated)
	default:
		w.WriteHeader(http.StatusNoContent)
	}
}

// applyChange runs a method that changes a folder, and reports whether it created its target.
func applyChange(w http.ResponseWriter, r *request) (created bool, err error) {
	if r.files == nil {
		return false, errMethod
	}
	condition, err := precondition(r.Header)
	if err != nil {
		return false, err
	}
	condition, err = requireUnmodified(r, condition)
	if err != nil {
		return false, err
	}
	noteMatch(r)

	switch r.Method {
	case http.MethodPut:
		return putFile(w, r, condition)
	case http.MethodDelete:
		return false, r.files.Remove(r.Context(), r.path, condition, r.seen)
	case "MKCOL":
		// Only content counts: Remotely Save sends a Content-Type without any.
		if n, _ := r.Body.Read(make([]byte, 1)); n > 0 {
			return false, &refusal{http.StatusUnsupportedMediaType, "MKCOL takes no body."}
		}
		return true, r.files.Mkdir(r.path)
	case "MOVE", "COPY":
		return moveOrCopy(r, condition)
	}
	return false, errMethod
}

func putFile(w http.ResponseWriter, r *request, condition foldersync.Condition) (created bool, err error) {
	if strings.HasSuffix(r.URL.Path, "/") {
		return false, errMethod
	}
	if r.Header.Get("Content-Range") != "" { // the part would replace the file
		return false, &refusal{http.StatusBadRequest, "Content-Range is not supported. Send the whole file."}
	}

	body, err := guard.StreamBody(w, r.Request, foldersync.MaxFileSizeLimit)
	if err != nil {
		return false, err
	}

	size := r.ContentLength
	defer func() { r.noteUpload(r.target, size, err) }()

	upload, err := r.files.Create(r.path, size, condition)
	if err != nil {
		return false, err
	}
	defer upload.Abort()
	upload.Seen = r.seen

	if _, err := io.CopyBuffer(upload, body, make([]byte, putBufferSize)); err != nil {
		if size < 0 {
			size = upload.Size() + putBufferSize // includes the refused write
		}
		return false, err
	}

	mtime := r.Header.Get("X-OC-Mtime")
	info, created, err := upload.Commit(r.Context(), parseMtime(mtime))
	if err != nil {
		return false, err
	}

	w.Header().Set("ETag", info.ETag)
	if mtime != "" {
		w.Header().Set("X-OC-Mtime", "accepted") // otherwise apps try PROPPATCH
	}
	return created, nil
}

func moveOrCopy(r *request, condition foldersync.Condition) (created bool, err error) {
	to, overwrite, err := destination(r)
	switch {
	case err != nil:
		return false, err
	case to.files == nil, to.folder == r.folder && to.path == r.path:
		return false, &refusal{http.StatusForbidden, "The destination must be another path in a folder."}
	case r.Method == "COPY":
		return copyFile(r, to, condition, overwrite)
	case to.folder != r.folder:
		return false, &refusal{http.StatusForbidden, "Files cannot move between folders. Copy them, and delete the originals."}
	}
	return r.files.Rename(r.Context(), r.path, to.path, condition, overwrite, r.seen)
}

// copyFile keeps the file's date, as rclone expects.
func copyFile(r *request, to target, condition, overwrite foldersync.Condition) (created bool, err error) {
	source, info, err := r.files.Open(r.path)
	if err != nil {
		return false, err
	}
	defer source.Close()
	if !condition(info.ETag) {
		return false, foldersync.ErrPrecondition
	}

	defer func() { r.noteUpload(to, info.Size, err) }()

	upload, err := to.files.Create(to.path, info.Size, overwrite)
	if err != nil {
		return false, err
	}
	defer upload.Abort()
	upload.Seen = r.seen

	if _, err := io.Copy(upload, source); err != nil {
		return false, err
	}
	_, created, err = upload.Commit(r.Context(), info.Modified)
	return created, err
}

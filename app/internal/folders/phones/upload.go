package phones

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path"
	"strconv"
	"sync"
	"time"

	"hearth/app/internal/folders/foldersync"
	"hearth/relay/guard"
)

const (
	maxSlice          = 8 << 20 // bytes in one request; the script has the same figure
	maxUploadID       = 64      // bytes
	maxUploads        = 32      // open files of one phone; a closed tab leaves at most one behind
	uploadIdleTimeout = time.Hour
)

var (
	errCanceled = &refusal{http.StatusGone, "The upload was canceled."}
	errScratch  = &refusal{http.StatusForbidden, "Hearth does not sync this name by default, because it marks a cache or a temporary file. Rename the file."}
)

// uploads holds the page's resumable uploads.
//
// PATCH /.hearth/upload/FOLDER/PATH?id=&size=&modified=&offset= appends its body if the upload is at
// that offset, and answers with the [uploadState], so an empty body asks for the offset. An unknown
// ID starts at 0. The last byte saves the file. DELETE with the ID ends the upload, and answers with
// its final state.
type uploads struct {
	mu       sync.Mutex
	byID     map[uploadKey]*upload
	canceled map[string]string // by phone ID, the ID of its last upload that DELETE has ended
}

type uploadKey struct{ phone, id string }

func uploadKeyOf(r *request) uploadKey {
	return uploadKey{phone: r.phone.ID, id: r.URL.Query().Get("id")}
}

// upload is one file. It outlasts the last slice, so that a lost response causes no second copy.
type upload struct {
	idle *time.Timer

	mu    sync.Mutex // held during a request
	file  *foldersync.Upload
	state uploadState
}

type uploadState struct {
	Offset int64  `json:"offset"`
	Name   string `json:"name,omitempty"`  // set once the file is saved
	Month  string `json:"month,omitempty"` // the heading under which the page lists the saved file

	Duplicate bool `json:"duplicate,omitempty"` // the file Name already had this content

	// Token is random for each upload. If it changes or is missing, the computer has forgotten
	// the upload, as after a restart, and may have saved the file before.
	Token string `json:"token,omitempty"`
}

func (s uploadState) send(w http.ResponseWriter) {
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(s) // fails only if the phone is gone
}

// slice describes the body of a request.
type slice struct {
	offset, size int64     // in bytes; size is that of the file
	modified     time.Time // zero if the browser has no valid date
}

func parseSlice(query url.Values) (slice, error) {
	offset, offsetErr := strconv.ParseUint(query.Get("offset"), 10, 63)
	size, sizeErr := strconv.ParseUint(query.Get("size"), 10, 63)
	millis, dateErr := strconv.ParseInt(query.Get("modified"), 10, 64)

	id := query.Get("id")
	validID := id != "" && len(id) <= maxUploadID
	if !validID || errors.Join(offsetErr, sizeErr) != nil || offset > size {
		return slice{}, &refusal{http.StatusBadRequest, "The upload has no valid ID, size or offset."}
	}

	s := slice{offset: int64(offset), size: int64(size)}
	if dateErr == nil && millis != 0 {
		s.modified = time.UnixMilli(millis)
	}
	return s, nil
}

// serve receives a slice of the file at urlPath.
func (us *uploads) serve(w http.ResponseWriter, r *request, urlPath string) error {
	s, err := parseSlice(r.URL.Query())
	if err != nil {
		return err
	}
	t, err := r.locateFile(urlPath)
	if err != nil {
		return err
	}
	body, err := guard.StreamBody(w, r.Request, min(maxSlice, s.size-s.offset))
	if err != nil {
		return err
	}

	var state uploadState
	u, err := us.open(uploadKeyOf(r), t, s.size)
	if err == nil {
		state, err = u.receive(r, s, body)
	}

	// A browser that is still sending takes an early response for a lost connection.
	if _, err := io.Copy(io.Discard, body); err != nil {
		panic(http.ErrAbortHandler) // the connection is lost, and the script resumes
	}
	if err != nil {
		r.noteUpload(t, s.size, err)
		us.drop(uploadKeyOf(r))
		return err
	}

	state.send(w)
	return nil
}

// discardSlice reads the body of a refused slice, so that the browser gets the refusal.
func discardSlice(r *http.Request) {
	if r.Method == http.MethodPatch && r.Header.Get("Expect") == "" {
		_, _ = io.CopyN(io.Discard, r.Body, maxSlice) // the guard's read deadline limits the time
	}
}

// open returns the upload for key, and starts it if it is new.
func (us *uploads) open(key uploadKey, t target, size int64) (*upload, error) {
	us.mu.Lock()
	defer us.mu.Unlock()

	if u, ok := us.byID[key]; ok {
		u.idle.Reset(uploadIdleTimeout)
		return u, nil
	}

	if us.canceled[key.phone] == key.id {
		return nil, errCanceled
	}
	if (foldersync.Info{Name: path.Base(t.path)}).IsScratch() {
		return nil, errScratch
	}

	count := 0
	for other := range us.byID {
		if other.phone == key.phone {
			count++
		}
	}
	if count >= maxUploads {
		return nil, &refusal{http.StatusTooManyRequests, fmt.Sprintf("This phone has %d unfinished uploads. Try again in an hour.", maxUploads)}
	}

	file, err := t.files.CreateNumbered(t.path, size)
	if err != nil {
		return nil, err
	}

	u := &upload{file: file, idle: time.AfterFunc(uploadIdleTimeout, func() { us.drop(key) })}
	u.state.Token = rand.Text()
	us.byID[key] = u
	return u, nil
}

// receive appends body if it continues the file, and saves a complete file.
func (u *upload) receive(r *request, s slice, body io.Reader) (uploadState, error) {
	u.mu.Lock()
	defer u.mu.Unlock()

	if u.state.Name != "" || s.offset != u.state.Offset {
		return u.state, nil
	}

	_, err := io.Copy(u.file, body)
	u.state.Offset = u.file.Size()
	if err != nil || u.state.Offset < s.size {
		return u.state, err
	}

	modified := uploadDate(u.file, r.URL.Path, s.modified)
	info, created, err := u.file.Commit(r.Context(), modified)
	if err != nil {
		return u.state, err
	}

	u.state.Name = info.Name
	u.state.Month = info.Modified.Format(monthLayout)
	u.state.Duplicate = !created
	return u.state, nil
}

// cancel ends an upload, and returns its final state. A slice that is still on its way saves nothing.
func (us *uploads) cancel(key uploadKey) uploadState {
	us.mu.Lock()
	u := us.byID[key]
	delete(us.byID, key)
	if len(key.id) <= maxUploadID {
		us.canceled[key.phone] = key.id
	}
	us.mu.Unlock()

	if u == nil {
		return uploadState{}
	}
	return u.end()
}

// end waits for the upload's request, deletes the temporary file, and returns the final state.
func (u *upload) end() uploadState {
	u.idle.Stop()
	u.mu.Lock()
	defer u.mu.Unlock()

	u.file.Abort()
	return u.state
}

func (us *uploads) drop(key uploadKey) {
	us.dropIf(func(other uploadKey) bool { return other == key })
}

// dropIf forgets the uploads that match, and deletes their temporary files. It waits for their requests.
func (us *uploads) dropIf(match func(uploadKey) bool) {
	var dropped []*upload
	us.mu.Lock()
	for key, u := range us.byID {
		if match(key) {
			dropped = append(dropped, u)
			delete(us.byID, key)
		}
	}
	us.mu.Unlock()

	for _, u := range dropped {
		u.end()
	}
}

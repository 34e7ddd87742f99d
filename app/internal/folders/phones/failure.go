package phones

import (
	"errors"
	"fmt"
	"maps"
	"path"
	"time"

	"hearth/app/internal/folders/foldersync"
	"hearth/internal/base/cause"
	"hearth/internal/base/escape"
	"hearth/relay/admin/computer"
)

const (
	// failureGrace is how long a folder may be unavailable, as during a download, before that is a problem.
	failureGrace = 10 * time.Minute

	// failureLifetime ends a failure that the phone no longer meets. Apps retry well within it.
	failureLifetime = 3 * 24 * time.Hour

	// recheckPause is the pause after a recheck, in multiples of its duration. Large directories are slow to list.
	recheckPause = 50
)

// failure is a phone's last request that was refused for a cause that only the owner can cure.
// Apps run in the background, so nobody may see their errors.
type failure struct {
	Kind    computer.PhoneProblem `json:"kind"`
	Cause   string                `json:"cause"`
	Lasting bool                  `json:"lasting"` // the cause does not pass by itself
	First   time.Time             `json:"first"`
	Last    time.Time             `json:"last"`

	// The request, for recheck.
	Folder string `json:"folder"` // by name
	Path   string `json:"path"`
	Upload bool   `json:"upload"`
	Size   int64  `json:"size"` // of an upload, in bytes
}

// setCause classifies an error of the file layer, and reports whether it concerns the owner.
func (f *failure) setCause(err error) bool {
	switch {
	case errors.Is(err, foldersync.ErrNoSpace):
		f.Kind = computer.PhoneNoSpace
	case errors.Is(err, foldersync.ErrTooLarge):
		f.Kind = computer.PhoneFileTooLarge
	case errors.Is(err, foldersync.ErrLeftOff):
		f.Kind = computer.PhoneFilesLeftOff
	case errors.Is(err, foldersync.ErrUnavailable):
		f.Kind = computer.PhoneFolderUnavailable
	default:
		return false
	}

	f.Cause = cause.Text(err)
	f.Lasting = f.Kind != computer.PhoneFolderUnavailable || time.Since(f.First) >= failureGrace
	return true
}

var failureCures = map[computer.PhoneProblem]string{
	computer.PhoneNoSpace:           "Free some space on that disk.",
	computer.PhoneFileTooLarge:      `Stop or pause the sync, raise the limit with "hearth sync DIR --once --max-file-size SIZE", and start the sync again.`,
	computer.PhoneFilesLeftOff:      "Most apps then upload nothing there. Bring those files back to this computer.",
	computer.PhoneFolderUnavailable: "Check that the folder's disk is connected, and that the folder syncs.",
}

func (f *failure) describe(in folder) string {
	action := "read"
	if f.Upload {
		action = "upload"
	}
	name := escape.Quote(path.Join(in.Title, f.Path))
	return fmt.Sprintf("The phone could not %s %s: %s. %s", action, name, f.Cause, failureCures[f.Kind])
}

// retry returns the error that the request would meet now. It changes no file.
func (f *failure) retry(files *foldersync.Served) error {
	if !f.Upload {
		_, err := files.List(f.Path)
		return err
	}

	upload, err := files.Create(f.Path, f.Size, nil)
	if err == nil {
		upload.Abort()
	}
	return err
}

// noteListing records the result of listing a path.
func (r *request) noteListing(t target, err error) {
	r.server.noteFailure(r.phone, failure{Folder: t.folder.Name, Path: t.path}, err)
}

// noteUpload records the result of an upload of size bytes.
func (r *request) noteUpload(to target, size int64, err error) {
	r.server.noteFailure(r.phone, failure{Folder: to.folder.Name, Path: to.path, Upload: true, Size: size}, err)
}

// noteFailure keeps f if err concerns the owner. A cause that may pass replaces no earlier failure.
func (s *Server) noteFailure(p *phone, f failure, err error) {
	f.First = currentMinute()
	f.Last = f.First
	if !f.setCause(err) {
		return
	}

	s.mu.Lock()
	defer s.mu.Unlock()

	earlier, ok := s.failures[p.ID]
	switch {
	case !ok || f.Lasting:
		s.failures[p.ID] = f
	case earlier.Kind == f.Kind:
		earlier.Last = f.Last
		s.failures[p.ID] = earlier
	}
}

// recheck drops the failures that are cured or have expired. It needs no request, because an app
// may not try again for hours.
func (s *Server) recheck() {
	s.mu.Lock()
	reg := s.active
	failures := maps.Clone(s.failures)
	s.mu.Unlock()

	for id, before := range failures {
		f := before
		remains := false
		dir := reg.lookup(f.Folder).dir(s.data)
		if dir != "" && time.Since(f.Last) < failureLifetime {
			remains = f.setCause(f.retry(foldersync.Serve(s.data, dir)))
		}

		s.mu.Lock()
		switch {
		case s.failures[id] != before: // a request or an edit came first
		case remains:
			s.failures[id] = f
		default:
			delete(s.failures, id)
		}
		s.mu.Unlock()
	}
}

// recheckUntilClosed runs beside the server's loop, which must not hang on a folder's disk.
func (l *listener) recheckUntilClosed() {
	for l.gate.Enter() {
		start := time.Now()
		l.server.recheck()
		l.gate.Leave()

		pause := min(recheckPause*time.Since(start), time.Minute)
		select {
		case <-l.closed:
			return
		case <-time.After(refreshInterval + pause):
		}
	}
}

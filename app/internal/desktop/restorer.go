//go:build !headless

package desktop

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"time"

	"hearth/app/internal/attach"
	"hearth/app/internal/restore"
	"hearth/app/internal/server"
	"hearth/internal/bucket"
	"hearth/relay"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
)

// restorer implements [computer.Restorer].
type restorer struct {
	*restore.Reader
	folder  string
	backend *switcher // nil after a failed start
}

func (r restorer) owner() admin.Owner {
	if r.backend == nil {
		return nil
	}
	return r.backend.LocalRelay()
}

// PreviewRestore implements [computer.Restorer].
func (r restorer) PreviewRestore(ctx context.Context, request computer.RestoreRequest, progress func(done, total uint64)) (computer.RestorePreview, error) {
	source, err := restore.Locate(ctx, r.folder, request)
	if err != nil {
		return computer.RestorePreview{}, err
	}

	if err := source.CheckPlace(); err != nil {
		return computer.RestorePreview{}, err
	}

	job, err := restore.Open(r.folder, source, progress)
	if err != nil {
		return computer.RestorePreview{}, err
	}
	defer job.Source.Close()

	result, err := r.preview(ctx, job)
	err = source.ReportRestore(ctx, r.folder, result, err)
	if !errors.Is(err, bucket.ErrUnreachable) {
		source = source.WithList(ctx, r.folder)
	}

	preview := restore.Describe(result)
	preview.Choices = source.Choices()
	preview.Request = source.Request
	preview.Request.Bucket.URL = result.URL
	preview.SourceNotes = source.Notes()
	flawed := result.DamagedFile || len(result.LackingBlobs)+len(result.Lacking) > 0
	if flawed || restore.IsDamage(err) {
		preview.Alternative = source.Alternative(ctx, r.folder, nil)
	}

	if err == nil {
		preview.Newer = source.Newer(ctx, r.folder, result.OmittedSettings)
	}

	explained := restore.ExplainKey(request, err)
	if older, found := source.NewestOpenable(ctx, r.folder, err); found {
		return preview, &computer.ChoiceError{Err: explained, Choices: []computer.BackupChoice{older}}
	}
	if source.OtherMayHelp(err) {
		explained = fmt.Errorf("%w; %s", explained, describeOther(source))
	}
	return preview, explained
}

// describeOther says how to choose the backup in the recovery file's other place.
func describeOther(source restore.Source) string {
	other := source.Other
	made := other.Made().Local().Format(time.DateTime)
	if other.Request.Bucket.URL != "" {
		return "the bucket has a backup from " + made + ": choose “Other backup…”, then “Bucket…”"
	}
	return filepath.Dir(other.Location()) + " has a backup from " + made + ": choose “Other backup…”, then “Backup folder…”"
}

// preview compares a backup with the data of a running or stopped relay, or of a linked computer.
func (r restorer) preview(ctx context.Context, job relay.Restore) (result relay.Restored, err error) {
	if srv, ok := r.owner().(*server.Server); ok {
		return srv.PreviewRestore(ctx, job)
	}
	if !r.linked() {
		return job.Preview(ctx, r.folder)
	}

	err = r.whileLinkStopped(ctx, func() (err error) {
		result, err = job.Preview(ctx, r.folder)
		return err
	})
	return result, err
}

// Restore implements [computer.Restorer].
func (r restorer) Restore(ctx context.Context, request computer.RestoreRequest, progress func(done, total uint64)) error {
	source, err := restore.Locate(ctx, r.folder, request)
	if err != nil {
		return err
	}

	run := func() error {
		// The user has confirmed the preview, so the restore is forced.
		_, err := restore.Run(ctx, r.folder, source, restore.Options{Force: true, Progress: progress, TypedKey: bucket.Config(request.Bucket)})
		return err
	}

	_, running := r.owner().(*server.Server)
	switch {
	case running, r.relayLost():
		return r.whileStopped(ctx, "the backup is restored", run, r.becomeRelay)
	case r.linked():
		return errRelayIsBack
	}
	return run()
}

// whileStopped stops the relay, calls change and starts the relay again with start. done describes
// the change, which a failure of start does not undo.
func (r restorer) whileStopped(ctx context.Context, done string, change func() error, start func(context.Context) error) error {
	return r.backend.replace(ctx, func(startCtx context.Context) error {
		if err := change(); err != nil {
			return err
		}
		if err := start(startCtx); err != nil {
			r.backend.fail(fmt.Errorf("%s, but the relay cannot start: %w", done, err))
		}
		return nil
	})
}

// RestoreCommand implements [computer.Restorer].
func (r restorer) RestoreCommand(request computer.RestoreRequest) (string, error) {
	if r.relayLost() {
		return "", nil
	}

	service, err := r.service()
	if service == nil {
		return "", err
	}
	return service.Command(request), nil
}

// service returns the service that the window is attached or linked to, or nil. For a link, it
// waits for the network.
func (r restorer) service() (*restore.Service, error) {
	if r.linked() {
		settings, err := r.backend.current.Load().remote.Settings(context.Background())
		if err != nil {
			return nil, err
		}
		return new(restore.Remote(settings.Folder.Value)), nil
	}
	if _, attached := r.owner().(*remoteOwner); !attached {
		return nil, nil
	}
	program, err := commandProgram()
	if err != nil {
		return nil, err
	}
	service := restore.Service{GOOS: runtime.GOOS, Program: program, Folder: r.folder}
	if run, _ := attach.ReadRunFile(r.folder); run != nil { // a stopped service has none
		cgroup, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cgroup", run.PID)) // Linux only
		service.Cgroup = string(cgroup)
	}
	return &service, nil
}

// LastRestore implements [computer.Restorer].
func (r restorer) LastRestore() computer.RestoreSummary { return restore.Last(r.folder) }

// DismissRestore implements [computer.Restorer].
func (r restorer) DismissRestore() error { return restore.Dismiss(r.folder) }

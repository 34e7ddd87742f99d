//go:build !headless

package desktop

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"

	"hearth/app/internal/remote"
	"hearth/app/internal/restore"
	"hearth/app/internal/server"
	"hearth/internal/bucket"
	"hearth/internal/recovery"
	"hearth/relay"
	"hearth/relay/backup"
	"hearth/relay/console"
)

// restorer implements [console.Restorer].
type restorer struct {
	folder  string
	backend *switcher // nil after a failed start
}

func (r restorer) console() console.Console {
	if r.backend == nil {
		return nil
	}
	return r.backend.Console()
}

// PreviewRestore implements [console.Restorer].
func (r restorer) PreviewRestore(ctx context.Context, request console.RestoreRequest, progress func(done, total uint64)) (console.RestorePreview, error) {
	job, err := restore.Open(r.folder, request, progress)
	if err != nil {
		return console.RestorePreview{}, err
	}
	defer job.Source.Close()
	result, err := r.preview(ctx, job)
	if locked, ok := errors.AsType[*backup.DecryptError](err); ok {
		const wrongFile = "this recovery file does not have the backup's key: choose the one "
		switch {
		case request.RecoveryFile == "":
			err = console.ErrRecoveryFileNeeded
		case locked.Recipient == "":
			err = errors.New(wrongFile + "that was in use when the backup was made")
		default:
			err = fmt.Errorf(wrongFile+"of key %[1]s, which Hearth named hearth-recovery-%[1]s.txt", recovery.KeyID(locked.Recipient))
		}
	}
	return restore.Describe(result), err
}

// preview compares a backup with the data of a running or stopped relay, or of a linked computer.
func (r restorer) preview(ctx context.Context, job relay.Restore) (result relay.Restored, err error) {
	if srv, ok := r.console().(*server.Server); ok {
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

// Restore implements [console.Restorer].
func (r restorer) Restore(ctx context.Context, request console.RestoreRequest, progress func(done, total uint64)) error {
	job, err := restore.Open(r.folder, request, progress)
	if err != nil {
		return err
	}
	defer job.Source.Close()
	job.Force = true // the user has confirmed the preview

	run := func() error {
		result, err := restore.Run(ctx, job, r.folder)
		if err != nil {
			return err
		}

		// The restore is committed, so Cancel no longer applies.
		err = adoptBucketKey(context.WithoutCancel(ctx), r.folder, bucket.Config(request.Bucket))
		if err != nil {
			slog.Warn("the bucket's key is not saved for off-site backups", "error", err)
		}
		return r.becomeRelay(result.ID)
	}

	_, running := r.console().(*server.Server)
	switch {
	case running, r.relayLost():
		return r.whileStopped(ctx, "the backup is restored", run)
	case r.linked():
		return errRelayIsBack
	}
	return run()
}

// whileStopped stops the relay, calls change and starts the relay again. done describes
// the change.
func (r restorer) whileStopped(ctx context.Context, done string, change func() error) error {
	return r.backend.replace(ctx, func(startCtx context.Context) error {
		if err := change(); err != nil {
			return err
		}
		if err := r.backend.startRelay(startCtx); err != nil {
			r.backend.fail(fmt.Errorf("%s, but the relay cannot start: %w", done, err))
		}
		return nil
	})
}

// RestoreCommand implements [console.Restorer].
func (r restorer) RestoreCommand(request console.RestoreRequest) (string, error) {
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
	if _, attached := r.console().(*remoteConsole); !attached {
		return nil, nil
	}
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	if runtime.GOOS == "windows" { // the window's program cannot print
		program = filepath.Join(filepath.Dir(program), "hearth.exe")
	}
	service := restore.Service{GOOS: runtime.GOOS, Program: program, Folder: r.folder}
	if run, _ := remote.ReadRunFile(r.folder); run != nil { // a stopped service has none
		cgroup, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cgroup", run.PID)) // Linux only
		service.Cgroup = string(cgroup)
	}
	return &service, nil
}

// LastRestore implements [console.Restorer].
func (r restorer) LastRestore() console.RestoreSummary { return restore.Last(r.folder) }

// DismissRestore implements [console.Restorer].
func (r restorer) DismissRestore() error { return restore.Dismiss(r.folder) }

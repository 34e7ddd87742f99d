//go:build !headless

package desktop

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"time"

	"github.com/alecthomas/kong"

	"hearth/app/internal/attach"
	"hearth/app/internal/autostart"
	"hearth/app/internal/config"
	"hearth/app/internal/folders/foldermanager"
	"hearth/app/internal/folders/phones"
	"hearth/app/internal/server"
	"hearth/internal/base/cause"
	"hearth/relay"
)

const (
	// startTimeout is how long to wait for another process that is still starting. It
	// covers opening a relay on a slow machine.
	startTimeout = 5 * time.Second

	// takeoverTimeout is how long to wait for a process that has agreed to close.
	takeoverTimeout = time.Minute

	// pollInterval is the delay between checks during that wait.
	pollInterval = 50 * time.Millisecond
)

// Launcher opens the window.
type Launcher struct {
	Flags     config.RelayFlags
	Minimized bool // start without showing the window
	Version   string

	startEmpty bool   // allows creating a database in place of a missing one
	crash      crash  // of the process that this one replaces
	port       uint16 // see replacePort; 0 if it has replaced none
}

// session is the relay, service or link that the window shows.
type session struct {
	backend  *switcher
	log      *slog.Logger
	downHint string // shown when the service is down; empty for a local relay
	folder   string
	instance *instance
	synced   *foldermanager.Manager
	phones   *phones.Server
}

// open starts the relay, resumes a link or attaches to a running service. If the data folder
// already has a window, open activates it (unless starting minimized) and returns nil.
func (l Launcher) open(ctx context.Context, command *kong.Context) (_ *session, err error) {
	s, err := l.Flags.Settings(command)
	if err != nil {
		return nil, err
	}
	folder := s.Folder.Value
	logs := server.NewLogBuffer(s.Values().LogLevel.Value)
	log := logs.Logger(os.Stderr)
	slog.SetDefault(log)                   // capture the toolkit's log,
	slog.SetLogLoggerLevel(slog.LevelWarn) // which only reports failures
	s.WarnUnknownKeys(log)
	for _, warning := range s.Warnings() { // a window often has no terminal
		log.Warn("check the settings", "warning", warning)
	}
	inst, err := l.takeInstance(ctx, folder)
	if inst == nil {
		return nil, err
	}
	if l.crash.Cause != "" {
		log.Warn("Hearth has restarted, because its window crashed", "error", l.crash.Cause)
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, inst.Close())
		}
	}()
	login, err := autostart.New(folder, folder == config.DefaultFolder())
	if err != nil {
		return nil, err
	}
	if err := login.Repair(); err != nil {
		log.Warn("cannot repair the start-at-login entry", "error", err)
	}
	sw := newSwitcher(s.Overrides, server.Options{Version: l.Version, Logger: log, Logs: logs, Window: true, Login: login, Problems: foldermanager.Problems})
	sw.startEmpty = l.startEmpty
	sess := &session{backend: sw, log: log, folder: folder, instance: inst}
	if sess.synced, err = foldermanager.Load(folder); err != nil {
		return nil, err
	}
	run, err := findService(ctx, folder)
	if errors.Is(err, fs.ErrPermission) {
		return nil, err
	}
	if run == nil && l.Minimized && folder == config.DefaultFolder() && startUserService(ctx) {
		run = waitForService(ctx, folder)
	}
	if run == nil {
		if err = sw.start(ctx); err == nil {
			return sess, nil
		}
		if cause.Has[*relay.InUseError](err) {
			run = waitForService(ctx, folder)
			err = attach.AlreadyRunning(folder, err)
		}
	}
	if run == nil {
		return nil, err
	}
	if err := rejectUnusedFlags(command, run); err != nil {
		return nil, err
	}
	log.Info("attached to the relay service", "url", run.URL, "process", run.PID)
	if s.OverridesNetwork() {
		log.Warn("ignoring relay settings from the environment: the service is already running")
	}
	a := newRemoteOwner(folder, login)
	sw.use(backend{owner: a, close: a.Close}, nil)
	sess.downHint = serviceDownHint()
	return sess, nil
}

// takeInstance takes the window lock of a data folder, also from a process that is closing or has no
// window. Otherwise it shows the existing window, which may still be starting, and returns nil.
func (l Launcher) takeInstance(ctx context.Context, folder string) (*instance, error) {
	answers := showRequest
	if l.crash.Repeated {
		answers = quitRequest
	}

	deadline := time.Now().Add(startTimeout)
	for closing := false; ; time.Sleep(pollInterval) {
		inst, err := acquireInstance(folder, answers)
		if !errors.Is(err, errWindowOpen) {
			return inst, err
		}

		if activate(folder, quitRequest) == nil && !closing {
			closing = true
			deadline = time.Now().Add(takeoverTimeout)
		}

		switch {
		case !l.Minimized:
			err = activate(folder, showRequest)
		case !closing:
			err = nil
		}
		if err == nil {
			return nil, nil //nolint:nilnil // another process has the window
		}

		if time.Now().After(deadline) || ctx.Err() != nil {
			return nil, cause.WithHint(
				errors.Join(errWindowOpen, err),
				"it is not responding: quit it, or choose another data folder with --data",
			)
		}
	}
}

// findService returns the run file of a windowless relay that responds on the data
// folder, or nil.
func findService(ctx context.Context, folder string) (*attach.RunFile, error) {
	client, run, err := attach.Running(ctx, folder)
	if err != nil || client == nil {
		return nil, err
	}
	if err := client.Close(); err != nil || run.Window {
		return nil, err
	}
	return run, nil
}

// waitForService polls findService. A starting relay locks the data folder before it
// writes the run file.
func waitForService(ctx context.Context, folder string) *attach.RunFile {
	for deadline := time.Now().Add(startTimeout); time.Now().Before(deadline) && ctx.Err() == nil; time.Sleep(pollInterval) {
		if run, err := findService(ctx, folder); run != nil || err != nil {
			return run
		}
	}
	return nil
}

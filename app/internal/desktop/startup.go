//go:build !headless

package desktop

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/alecthomas/kong"

	"hearth/app/internal/config"
	"hearth/app/internal/folders/phones"
	"hearth/app/internal/restore"
	"hearth/app/internal/server"
	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/relay/access"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/relay/backup"
	"hearth/relay/store/sqlite"
)

// portSearchRange is the number of ports to try for a suggestion. Windows reserves ports
// in blocks of 100.
const portSearchRange = 500

// errDatabaseMissing keeps the window from silently replacing a lost database.
var errDatabaseMissing = errors.New("the database is missing")

// startup starts a session, again after each failure. It implements [computer.Startup].
// Calls must not overlap.
type startup struct {
	restorer
	launcher Launcher
	command  *kong.Context
	quit     func() // called if another window has the data folder

	session      atomic.Pointer[session] // nil until a start succeeds
	lastStartErr error
	problem      computer.StartupProblem
}

func newStartup(l Launcher, command *kong.Context, quit func()) *startup {
	folder, _ := l.Flags.Path() // start reports the error
	return &startup{Reader: restore.NewReader(folder), folder: folder, launcher: l, command: command, quit: quit}
}

// start opens the session and reports whether it succeeded.
func (s *startup) start(ctx context.Context) bool {
	var sess *session
	switch sess, s.lastStartErr = s.launcher.open(ctx, s.command); {
	case s.lastStartErr != nil:
		terminal.PrintError(s.command.Stderr, s.lastStartErr)
		s.problem = s.diagnose(ctx)
		s.launcher.Minimized = false // the error is on screen
	case sess == nil:
		s.quit()
	default:
		sess.synced.Start()
		sess.phones = phones.Start(sess.folder, sess.logPhoneProblem)
	}
	s.session.Store(sess)
	return sess != nil
}

// logPhoneProblem logs only the kind of p. The relay shares the log, so it must not name a file.
func (sess *session) logPhoneProblem(p phones.Problem) {
	sess.log.Warn("a phone has a problem; see Devices", "kind", p.Kind)
}

// Problem implements [computer.Startup].
func (s *startup) Problem() computer.StartupProblem { return s.problem }

// Retry implements [computer.Startup].
func (s *startup) Retry(ctx context.Context, r computer.Remedy) (started bool, err error) {
	switch {
	case r.Port != 0:
		err = s.usePort(ctx, r.Port)
	case r.ResetSettings:
		path := filepath.Join(s.folder, config.FileName)
		err = os.Rename(path, path+".invalid-"+time.Now().UTC().Format("20060102T150405Z"))
	}
	s.launcher.startEmpty = r.StartEmpty
	return err == nil && s.start(ctx), err
}

// usePort saves a free port. A port from a flag or the environment would override the
// saved one, so it is replaced for this process instead.
func (s *startup) usePort(ctx context.Context, port uint16) error {
	settings, err := s.launcher.Flags.Settings(s.command)
	if err != nil {
		return err
	}
	addr := config.ListenAddr{Addr: settings.ListenAddr().Addr, Port: port}
	if err := server.CheckListen(ctx, addr); err != nil {
		return cause.ReplaceHint(err, "") // the page asks for another port
	}
	if !s.launcher.replacePort(port) {
		_, err = settings.Save(admin.Change{Port: new(int(port))})
	}
	return err
}

// replacePort replaces the port from a flag or the environment, and reports whether there is one.
func (l *Launcher) replacePort(port uint16) bool {
	switch flags := &l.Flags; {
	case flags.Listen != nil:
		flags.Listen = &config.ListenAddr{Addr: flags.Listen.Addr, Port: port}
	case flags.Port != nil:
		flags.Port = &port
	default:
		return false
	}
	l.port = port
	return true
}

// diagnose classifies the latest error. For known causes, it replaces the command line's
// hint with one that fits the window's buttons.
func (s *startup) diagnose(ctx context.Context) computer.StartupProblem {
	p := computer.StartupProblem{Message: s.lastStartErr.Error(), Hint: cause.Hint(s.lastStartErr), Folder: s.folder}
	settings, err := s.launcher.Flags.Settings(s.command)
	if err != nil {
		if _, err := config.Load(config.ForFolder(s.folder)); err != nil {
			p.Cause, p.Hint = computer.CauseSettings, "Correct "+config.FileName+" in the data folder and try again, or start with the default settings."
		}
		return p
	}
	p.Theme = settings.Values().Theme.Value
	if op, ok := errors.AsType[*net.OpError](s.lastStartErr); ok && op.Op == "listen" && op.Net != "unix" {
		p.FreePort = nextFreePort(ctx, settings.ListenAddr(), settings.Saved.PhoneAddr().Port)
		if p.FreePort != 0 {
			p.Cause, p.Hint = computer.CausePort, "Free the port and try again, or choose a different one. Apps that have the old address will need the new one."
			if port := settings.Values().Port; port.Fixed() {
				p.Hint += fmt.Sprintf(" The %s sets the port, so the change lasts until you quit.", port.Origin)
			}
		}
		return p
	}
	p.LatestBackup = backup.Newest(settings.BackupPlan().Folder)
	switch {
	case errors.Is(s.lastStartErr, errDatabaseMissing):
		p.Cause, p.Hint = computer.CauseMissingDatabase, "If you moved hearth.db, put it back with any hearth.db-wal, and try again. Otherwise, a backup brings your data back."
	case cause.Has[*access.IdentityError](s.lastStartErr):
		p.Cause = computer.CauseCorruptIdentity
		p.Hint = "A repair takes only the key from an encrypted backup. " +
			"If you have no such backup, move identity.pem out of the data folder, try again, and pair your devices again."
	case sqlite.NeedsRepair(s.lastStartErr):
		p.Cause = computer.CauseCorruptDatabase
		p.Message = "The file hearth.db is corrupt, or is not a Hearth database. It was not modified."
		p.Hint = "Try a repair first, because a restore loses the changes since the backup. Both keep the corrupt file. " +
			"If neither helps, move all files whose names begin with hearth.db out of the data folder and try again."
	}
	return p
}

// nextFreePort returns a free port above that of addr, or 0. It skips phonePort, which is free
// only until a phone is added.
func nextFreePort(ctx context.Context, addr config.ListenAddr, phonePort uint16) int {
	for range portSearchRange {
		if addr.Port < 1024 || addr.Port == math.MaxUint16 { // privileged, or the last one
			addr.Port = config.DefaultPort - 1
		}
		addr.Port++
		if addr.Port != phonePort && server.CheckListen(ctx, addr) == nil {
			return int(addr.Port)
		}
	}
	return 0
}

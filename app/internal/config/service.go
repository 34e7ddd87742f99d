package config

import (
	"context"
	"fmt"
	"os"
	"sync"

	"hearth/app/internal/terminal"
	"hearth/relay/datafolder"
)

// serviceFolder is the data folder of the system service. Tests set it with the linker.
var serviceFolder = "/var/lib/hearth"

// serviceWarning limits the warning to one per command, which may open its relay several times.
var serviceWarning sync.Once

// missesService reports whether the command uses the default folder on a computer where the
// system service has run. Only root can look into that folder to see whether it still runs.
func (f FolderFlag) missesService() bool {
	if f.Data != "" {
		return false
	}
	if _, err := os.Lstat(serviceFolder); err != nil {
		return false
	}

	return !datafolder.SameFile(serviceFolder, DefaultFolder())
}

func serviceHint() string {
	return fmt.Sprintf(`for the system service, run "sudo hearth … --data %s"`, serviceFolder)
}

// NoRelayHint returns the hint for a command that finds no relay: how to reach the system
// service if the command may be meant for it, or else the usual hint.
func (f FolderFlag) NoRelayHint(usual string) string {
	if f.missesService() {
		return serviceHint()
	}
	return usual
}

// WarnOfService warns if a command that uses a stopped relay may be meant for the system service.
func (f FolderFlag) WarnOfService() {
	if !f.missesService() {
		return
	}
	serviceWarning.Do(func() {
		terminal.PrintWarning(os.Stderr, fmt.Sprintf("this command uses a separate relay in %s; %s", DefaultFolder(), serviceHint()))
	})
}

// ConfirmCreate is like [FolderFlag.WarnOfService] for a command that creates missing relay data.
// At a terminal, it also asks before it lets the command create a second relay.
func (f FolderFlag) ConfirmCreate(ctx context.Context) error {
	f.WarnOfService()
	if !f.missesService() || HasDatabase(DefaultFolder()) {
		return nil
	}
	return terminal.ConfirmChange(ctx, "Create a second relay?")
}

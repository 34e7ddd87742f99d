package restore

import (
	"cmp"
	"strings"

	"hearth/internal/base/escape"
	"hearth/internal/base/lazyregexp"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
)

// Service describes a relay that runs in another process.
type Service struct {
	GOOS    string
	Program string // path of the command-line program
	Folder  string
	Cgroup  string // the content of /proc/PID/cgroup, which names a systemd unit
}

// Remote describes the relay on another computer that has the given data folder.
func Remote(folder string) Service {
	s := Service{GOOS: "linux", Program: "hearth", Folder: folder}
	if !strings.HasPrefix(folder, "/") {
		s.GOOS = "windows"
	}
	return s
}

// unitPattern accepts only Hearth's units, because a relay started by hand belongs to the unit
// of its terminal.
var unitPattern = lazyregexp.New(`(?m)/(hearth[\w@.-]*\.service)$`)

// Command returns the command that restores a backup, for PowerShell on Windows and for a
// POSIX shell elsewhere. Under systemd, further lines stop and start the unit.
func (s Service) Command(r computer.RestoreRequest) string {
	command := s.quote(s.Program) + " restore --data " + s.quote(s.Folder)
	if r.RecoveryFile != "" {
		command += " --recovery-file " + s.quote(r.RecoveryFile)
	}
	if r.Bucket.Endpoint != "" {
		command += " --endpoint " + s.quote(r.Bucket.Endpoint)
	}
	if r.Bucket.Region != "" {
		command += " --region " + s.quote(r.Bucket.Region)
	}

	sudo := "sudo"
	if r.Bucket.URL != "" || r.File == "" {
		sudo += " --preserve-env=AWS_ACCESS_KEY_ID,AWS_SECRET_ACCESS_KEY"
	}
	if source := cmp.Or(r.Bucket.URL, r.File); source != "" {
		command += " " + s.quote(source)
	}
	return s.whileStopped(sudo, command)
}

// EraseCommand is like Command for erasing a stream.
func (s Service) EraseCommand(stream admin.StreamRef) string {
	return s.whileStopped("sudo", s.quote(s.Program)+" erase --data "+s.quote(s.Folder)+" --space "+s.quote(stream.Space)+" "+s.quote(stream.Name))
}

func (s Service) whileStopped(sudo, command string) string {
	if s.GOOS == "windows" {
		return "& " + command
	}
	unit := unitPattern().FindStringSubmatch(s.Cgroup)
	if unit == nil {
		return command
	}
	systemctl := "systemctl --user"
	if !strings.Contains(s.Cgroup, "/user@") {
		systemctl = "sudo systemctl"
		command = sudo + " " + command
	}
	return systemctl + " stop " + unit[1] + "\n" + command + "\n" + systemctl + " start " + unit[1]
}

func (s Service) quote(word string) string { return escape.ShellWord(s.GOOS, word) }

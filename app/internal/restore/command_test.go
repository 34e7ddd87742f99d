package restore

import (
	"os/exec"
	"strings"
	"testing"

	"hearth/internal/testutil/needtest"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
)

func TestCommand(t *testing.T) {
	const plain = "/bin/hearth restore --data /data '/my disk/a.backup'"
	for cgroup, want := range map[string]string{
		"": plain,
		"0::/user.slice/user@1000.service/app.slice/terminal.service\n": plain,
		"0::/user.slice/user@1000.service/app.slice/hearth.service\n":   "systemctl --user stop hearth.service\n" + plain + "\nsystemctl --user start hearth.service",
		"0::/system.slice/hearth.service\n":                             "sudo systemctl stop hearth.service\nsudo " + plain + "\nsudo systemctl start hearth.service",
	} {
		s := Service{GOOS: "linux", Program: "/bin/hearth", Folder: "/data", Cgroup: cgroup}
		if got := s.Command(computer.RestoreRequest{File: "/my disk/a.backup"}); got != want {
			t.Errorf("cgroup %q: got %q, want %q", cgroup, got, want)
		}
	}
}

func TestCommandForBucketOmitsKey(t *testing.T) {
	s := Service{GOOS: "linux", Program: "/bin/hearth", Folder: "/data", Cgroup: "0::/system.slice/hearth.service\n"}
	b := admin.Bucket{URL: "s3://home/a b", Endpoint: "http://127.0.0.1:9000", Region: "r", KeyID: "id", Secret: "hidden"}
	const want = "sudo --preserve-env=AWS_ACCESS_KEY_ID,AWS_SECRET_ACCESS_KEY /bin/hearth restore --data /data --recovery-file /key " +
		"--endpoint 'http://127.0.0.1:9000' --region r 's3://home/a b'"
	if got := strings.Split(s.Command(computer.RestoreRequest{Bucket: b, RecoveryFile: "/key"}), "\n")[1]; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestCommandForPowerShell(t *testing.T) {
	s := Service{GOOS: "windows", Program: `C:\My Apps\hearth.exe`, Folder: `C:\$data`}
	got := s.Command(computer.RestoreRequest{File: `D:\it's.age`, RecoveryFile: `E:\it’s.txt`})
	if want := `& 'C:\My Apps\hearth.exe' restore --data 'C:\$data' --recovery-file 'E:\it’’s.txt' 'D:\it''s.age'`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestShellReadsQuotedPaths(t *testing.T) {
	needtest.Program(t, "sh")
	for _, path := range []string{"/a b", `/it's "new"`, "/$HOME/`pwd`", "/*", `/a\b`, "/ü;#&", "/a\n"} {
		out, err := exec.CommandContext(t.Context(), "sh", "-c", "printf %s "+Service{}.quote(path)).Output()
		if err != nil || string(out) != path {
			t.Errorf("got %q, %v; want %q", out, err, path)
		}
	}
}

func TestEraseCommand(t *testing.T) {
	s := Service{GOOS: "linux", Program: "/usr/bin/hearth", Folder: "/srv/my data", Cgroup: "0::/system.slice/hearth.service\n"}
	const want = "sudo systemctl stop hearth.service\n" +
		"sudo /usr/bin/hearth erase --data '/srv/my data' --space default photos\n" +
		"sudo systemctl start hearth.service"
	if got := s.EraseCommand(admin.StreamRef{Space: "default", Name: "photos"}); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"hearth/app/internal/apptest"
	"hearth/internal/testutil/mounttest"
	"hearth/internal/testutil/needtest"
)

// containerFiles holds the Containerfile and the service of the Compose example.
type containerFiles struct {
	instructions map[string]string // the arguments of each instruction's last use

	Build       struct{ Context, Dockerfile string }
	NetworkMode string `yaml:"network_mode"`
	Environment map[string]string
	User        string
	Volumes     []string
}

const containerDir = "../packaging/container"

func readText(t *testing.T, path ...string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(path...))
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func readContainerFiles(t *testing.T) containerFiles {
	t.Helper()
	var compose struct{ Services map[string]containerFiles }
	if err := yaml.Unmarshal([]byte(readText(t, containerDir, "compose.yaml")), &compose); err != nil {
		t.Fatal(err)
	}

	c := compose.Services["hearth"]
	c.instructions = make(map[string]string)
	text := readText(t, containerDir, c.Build.Context, c.Build.Dockerfile)
	for line := range strings.SplitSeq(strings.ReplaceAll(text, "\\\n", ""), "\n") {
		name, arguments, _ := strings.Cut(line, " ")
		c.instructions[name] = arguments
	}
	return c
}

func TestContainerFiles(t *testing.T) {
	t.Parallel()
	c := readContainerFiles(t)
	goVersion := regexp.MustCompile(`(?m)^go (\d+\.\d+)`).FindStringSubmatch(readText(t, "../go.mod"))[1]
	if got, want := c.instructions["ARG"], "GO_IMAGE=golang:"+goVersion; got != want {
		t.Errorf("ARG %s, want %s, which gets the patch releases", got, want)
	}

	for name, want := range map[string]string{
		"RUN":        "packaging/container-root.sh bin/hearth",
		"COPY":       "--chown=" + c.User,
		"USER":       c.User,
		"ENV":        "HEARTH_DATA=" + c.instructions["VOLUME"],
		"ENTRYPOINT": `["hearth"]`,
		"CMD":        `["serve"]`,
	} {
		if !strings.Contains(c.instructions[name], want) {
			t.Errorf("%s %s lacks %s", name, c.instructions[name], want)
		}
	}

	if c.User != "1000:1000" || c.NetworkMode != "host" {
		t.Errorf("the service has the user %q and the network %q, want 1000:1000 and host", c.User, c.NetworkMode)
	}
	if !strings.HasSuffix(c.Volumes[0], ":"+c.instructions["VOLUME"]) {
		t.Errorf("the volume %s is not the data folder", c.Volumes[0])
	}
}

// install writes the image's file tree, and returns a program that runs hearth in it with the
// service's user and variables. It copies the C library too, because the tests' build uses cgo.
// The program mounts the folder $STICK at $VOLUME, if that is set.
func (c containerFiles) install(t *testing.T, root string) (program string) {
	t.Helper()
	const script = `program=$1 root=$2 user=$3; shift 3
		../packaging/container-root.sh "$program" "$root"
		ldd "$program" | grep -o '/[^ ]*' | xargs -r -I FILE install -D FILE "$root"FILE
		for volume; do mkdir "$root${volume#*:}"; chown "$user" "$root${volume#*:}"; done`
	args := append([]string{"-ec", script, "sh", headlessBinary(t), root, c.User}, c.Volumes...)
	if out, err := exec.Command("sh", args...).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}

	variables := []string{c.instructions["ENV"]}
	for name, value := range c.Environment {
		variables = append(variables, name+"="+value)
	}
	program = filepath.Join(t.TempDir(), "hearth")
	const wrapper = `#!/bin/sh -e
		root='%s'
		[ -z "$VOLUME" ] || exec unshare --mount sh -ec 'mkdir -p "$0"; mount --bind "$STICK" "$0"; VOLUME= exec "$@"' "$root$VOLUME" "$0" "$@"
		exec env -i %s %s --userspec=%s "$root" hearth "$@"`
	text := fmt.Appendf(nil, wrapper, root, strings.Join(variables, " "), needtest.Program(t, "chroot"), c.User)
	if err := os.WriteFile(program, text, 0o700); err != nil {
		t.Fatal(err)
	}
	return program
}

// newStick returns a folder on another file system than the test's other files.
func newStick(t *testing.T) string {
	t.Helper()
	stick := mounttest.OtherDisk(t)
	if err := os.Chown(stick, 1000, 1000); err != nil {
		t.Fatal(err)
	}
	return stick
}

// guideStep matches a command in a numbered step of the guide, with the path of its extra volume.
var guideStep = regexp.MustCompile(`(?m)^ {7}docker (?:exec (?:-it )?hearth|compose run --rm -v \S+:(\S+)) hearth (.+)$`)

// The image's file tree is enough to serve the LAN, to follow the guide to a green check, and to read a backup.
func TestContainerRoot(t *testing.T) {
	home, guest := apptest.NewNamespaces(t)
	root := filepath.Join(t.TempDir(), "root")
	nas := apptest.NewComputer(t, readContainerFiles(t).install(t, root), home)
	_, waitFor := nas.Start("serve")
	waitFor("listening on")
	waitFor(":00 level=") // TZ applies: a time in UTC would end with Z

	laptop := apptest.NewComputer(t, headlessBinary(t), guest)
	apptest.Eventually(t, "the laptop finds the relay", func() bool {
		out, _ := laptop.Command("find").Output()
		return strings.Contains(string(out), apptest.HomeAddr)
	})

	nas.Run(0, "", "publish", "house", `{"type": "bell"}`)
	nas.Run(1, "no_backup", "status", "--check")

	nas.Run(0, "", "backup", "--accept-same-disk") // the test's volumes share a disk

	stick := "STICK=" + newStick(t)
	var command string
	for _, step := range guideStep.FindAllStringSubmatch(readText(t, "../docs/relay/container.md"), -1) {
		command = step[2]
		if command != "pair" { // it waits for a device
			nas.Env = []string{stick, "VOLUME=" + step[1]}
			nas.Run(0, "", strings.Fields(command)...)
		}
	}
	if command != "status --check" {
		t.Errorf("the guide ends with %q, want the check", command)
	}

	nas.Env = []string{stick, "VOLUME=/media/usb"}
	nas.Run(0, "verified", "backup", "--at", "03:00", "/backups")
	nas.Run(0, "", "restore", "--dry-run", "--recovery-file", "/media/usb/recovery.txt", "/backups")

	if !strings.Contains(readText(t, root, "etc/ssl/certs/ca-certificates.crt"), "BEGIN CERTIFICATE") {
		t.Error("the image has no CA certificates")
	}
}

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"hearth/app/internal/apptest"
)

// linkedHome is a relay with scheduled backups, and a linked laptop that has synced a folder.
type linkedHome struct {
	t           *testing.T
	nas, laptop apptest.Computer
	relay, link *exec.Cmd

	docs, backups, recoveryFile string
}

func startLinkedHome(t *testing.T) *linkedHome {
	t.Parallel()
	nasNet, laptopNet := apptest.NewNamespaces(t)
	h := &linkedHome{
		t:            t,
		nas:          apptest.NewComputer(t, headlessBinary(t), nasNet),
		laptop:       apptest.NewComputer(t, headlessBinary(t), laptopNet),
		docs:         t.TempDir(),
		backups:      t.TempDir(),
		recoveryFile: filepath.Join(t.TempDir(), "recovery file"),
	}
	h.laptop.Folder = filepath.Join(t.TempDir(), "my data")
	h.serve(h.nas)
	h.pair()

	passphrase := filepath.Join(h.docs, "passphrase")
	h.check(os.WriteFile(passphrase, []byte("maple otter lantern brick"), 0o600))
	h.laptop.Run(0, "Synced", "sync", h.docs, "--once", "--passphrase-file", passphrase)
	h.nas.Run(0, "Synced", "sync", t.TempDir(), "--once", "--passphrase-file", passphrase)
	h.nas.Run(0, "", "recovery", "create", h.recoveryFile)
	h.nas.Run(0, "", "backup", h.backups, "--every", "1d", "--accept-same-disk")
	h.stop(h.link)
	h.stop(h.relay)
	return h
}

func (h *linkedHome) check(err error) {
	h.t.Helper()
	if err != nil {
		h.t.Fatal(err)
	}
}

func (h *linkedHome) serve(c apptest.Computer) {
	relay, prints := c.Start("serve", "--share")
	prints("listening on")
	h.relay = relay
}

func (h *linkedHome) pair() {
	link, prints := h.laptop.Start("link", pairingCode(h.t, h.nas), "--relay", apptest.HomeAddr)
	prints("msg=connected")
	h.link = link
}

func (h *linkedHome) stop(cmd *exec.Cmd) {
	h.check(cmd.Process.Signal(syscall.SIGTERM))
	h.check(cmd.Wait())
}

// paste finds the first command in text that starts with prefix, replaces the old and new strings
// in edits, and runs it in a shell. Without --data, the command uses the folder of c.
func (h *linkedHome) paste(c apptest.Computer, text []byte, prefix string, edits ...string) {
	h.t.Helper()
	command := regexp.MustCompile(prefix + "[^`;\"\n]*").Find(text)
	if command == nil {
		h.t.Fatalf("no %q in:\n%s", prefix, text)
	}

	line := strings.NewReplacer(edits...).Replace(string(command))
	cmd := apptest.CommandIn(c.Namespace, "sh", "-c", line)
	cmd.Env = append(c.Command().Environ(), "PATH="+binDir+":"+os.Getenv("PATH"))
	out, err := cmd.CombinedOutput()
	if err != nil {
		h.t.Fatalf("%s: %v\n%s", line, err, out)
	}
}

func (h *linkedHome) wantNoText(c apptest.Computer, text string, args ...string) {
	h.t.Helper()
	out := c.Run(0, "", args...)
	if strings.Contains(string(out), text) {
		h.t.Errorf("%v prints %q:\n%s", args, text, out)
	}
}

func TestAdviceAfterRestoreOnLinkedComputer(t *testing.T) {
	h := startLinkedHome(t)
	advice, err := h.laptop.Command("restore", h.backups, "--recovery-file", h.recoveryFile).Output()
	h.check(err)

	shell := h.laptop
	shell.Folder = t.TempDir() // so the commands need --data
	h.paste(shell, advice, "hearth link")
	h.paste(shell, advice, "hearth takeover")
	h.serve(h.laptop)
	h.paste(shell, advice, "hearth sync", "DIR", h.docs+" --once")

	h.laptop.Run(0, "Synced: 0 changes sent", "sync", h.docs, "--once")
	h.laptop.Run(1, "not linked", "link", "--print-key")
	h.wantNoText(h.laptop, "takeover", "status")
}

func TestAdviceForDataOnAnotherDisk(t *testing.T) {
	h := startLinkedHome(t)
	page, err := os.ReadFile("../docs/relay/server.md")
	h.check(err)

	// A move to another disk is a copy.
	moved := filepath.Join(t.TempDir(), "hearth")
	paths := []string{"mv -T", "cp -aT", "/var/lib/hearth", h.nas.Folder, "/mnt/usb/hearth", moved}
	h.paste(h.nas, page, "mv -T", paths...)
	h.check(os.RemoveAll(h.nas.Folder))
	h.paste(h.nas, page, "ln -s", paths...)
	h.nas.Run(0, "takeover", "status")

	h.paste(h.nas, page, "hearth takeover", paths...)
	h.serve(h.nas)
	h.wantNoText(h.nas, "takeover", "status")
}

func TestAdviceForLostAdministrator(t *testing.T) {
	h := startLinkedHome(t)
	page, err := os.ReadFile("../docs/relay/lost-device.md")
	h.check(err)
	oldKey := regexp.MustCompile(`[0-9a-f]{8}`).Find(h.nas.Run(0, "active", "keys", "list"))

	h.check(os.Remove(filepath.Join(h.nas.Folder, "identity.pem")))
	h.serve(h.nas)
	h.paste(h.nas, page, "hearth status --accept-identity")
	h.paste(h.nas, page, "hearth keys revoke NAME", "NAME", string(oldKey))
	h.pair()
	h.laptop.Run(1, "different relay", "sync", h.docs, "--once")
	h.paste(h.laptop, page, "hearth sync DIR --relay", "DIR", h.docs+" --once")

	h.laptop.Run(0, "Synced", "sync", h.docs, "--once")
	h.wantNoText(h.nas, string(oldKey), "keys", "list")
	h.wantNoText(h.nas, "takeover", "status")
}

package windowtest

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"hearth/app/internal/apptest"
)

// The tray pauses all folders, and after a restart resumes only those that it has paused. Its
// tooltip shows the state.
func TestTrayPausesFolders(t *testing.T) {
	p := newGUISession(t, `{"name": "Shelf", "port": 0, "tray": true}`)
	panel := newTrayHost(t, p.bus)
	var item *trayItem
	var wait func()
	start := func() {
		wait = p.start(t, "--minimized")
		item = panel.item()
		p.waitForRelay(t)
	}
	quit := func() {
		item.click("Quit Hearth")
		p.desktop.confirmQuit(t)
		wait()
		panel.close() // an icon can register twice
		panel = newTrayHost(t, p.bus)
	}
	hearth := func(args ...string) {
		t.Helper()
		c := p.command(t)
		c.Args = slices.Concat(c.Args[:1], args, []string{"--data", p.data})
		out, err := c.CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v\n%s", c, err, out)
		}
	}

	// The command sets up two folders, and the window's list takes them over.
	start()
	item.waitForTooltip("Hearth\nShelf: this computer only")
	if ids, _ := item.menu(); ids["Pause all folders"] != 0 {
		t.Error("the menu offers a pause without folders")
	}
	notes := t.TempDir()
	photos := t.TempDir()
	passphrase := filepath.Join(t.TempDir(), "passphrase")
	check(t, os.WriteFile(passphrase, []byte("correct horse"), 0o600))
	hearth("sync", notes, "--once", "--yes", "--stream", "notes", "--passphrase-file", passphrase)
	hearth("sync", photos, "--once", "--yes", "--stream", "photos", "--passphrase-file", passphrase)
	quit()
	list, err := json.Marshal([]map[string]any{{"dir": notes, "stream": "notes"}, {"dir": photos, "stream": "photos", "paused": true}})
	check(t, err)
	check(t, os.WriteFile(filepath.Join(p.data, "folders.json"), list, 0o600))

	start()
	item.waitForTooltip("Hearth\nShelf: this computer only\nFolders: some paused")
	item.click("Pause all folders")
	item.waitForTooltip("Hearth\nShelf: this computer only\nFolders: paused")
	quit()

	start()
	item.waitForTooltip("Hearth\nShelf: this computer only\nFolders: paused")
	item.click("Resume folders")
	item.waitForTooltip("Hearth\nShelf: this computer only\nFolders: some paused")
	quit()
}

func (i *trayItem) waitForTooltip(text string) {
	i.t.Helper()
	apptest.Eventually(i.t, "the tooltip is "+text, func() bool {
		fields, _ := i.property("ToolTip").([]any) // icon name, icon, title, description
		return len(fields) == 4 && fields[2] == text
	})
}

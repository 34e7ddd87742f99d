package mishaptest

import (
	"os"
	"slices"
	"strings"
)

// bringBack makes a computer sync all directories again.
func (h *household) bringBack(c *computer) {
	if c.off != "" {
		h.sync(c, "--bring-back", c.off)
		c.asked = slices.DeleteFunc(c.asked, func(dir string) bool { return dir == c.off })
		c.off = ""
	}
}

// leaveOff leaves a directory with an unsent file off a computer. Damage may make that fail.
func (h *household) leaveOff(c *computer, dir string) {
	h.write(c, dir+"/"+h.newName("unsent"))
	c.asked = append(c.asked, dir)
	if r := h.sync(c, "--leave-off", dir, "--yes"); strings.Contains(r.stdout, "Left off") {
		c.off = dir
	}
}

func (h *household) leaveOffLaptop() {
	h.bringBack(h.laptop)
	h.leaveOff(h.laptop, h.anyDir(h.laptop))
	h.auditRelay()
}

// leaveOffEverywhere gives the relay the only copy of a directory.
func (h *household) leaveOffEverywhere() {
	dir := h.anyDir(h.desktop)
	for _, c := range h.computers() {
		h.bringBack(c)
		h.leaveOff(c, dir)
	}
}

// archive moves files into a directory that every computer leaves off. The relay may then be lost
// before a backup has the new names.
func (h *household) archive() {
	c := pick(h, h.computers())
	if c.off == "" || h.desktop.off != h.laptop.off {
		h.leaveOffEverywhere()
	}
	if c.off == "" {
		return
	}

	for _, name := range h.someFiles(c, 3) {
		h.rename(c, name, c.off)
	}
	h.leaveOff(c, c.off)

	if h.rand.IntN(3) > 0 {
		h.restore(h.backups[len(h.backups)-1])
		h.settle()
	}
}

// ignoreAndDelete leaves a directory off the laptop by hand: add a rule, sync, and delete the
// directory unless the sync objects. The directory may hold a file that was not sent yet.
func (h *household) ignoreAndDelete() {
	c := h.laptop
	h.bringBack(c)
	rules := c.dir + "/.hearthignore.local"
	dir := h.anyDir(c)
	h.write(c, dir+"/"+h.newName("sent"))
	h.sync(c)

	if h.rand.IntN(2) == 0 {
		h.write(c, dir+"/"+h.newName("unsent"))
	}
	c.asked = []string{dir}
	h.writeFile(rules, []byte("/"+dir+"/\n"))
	if r := h.sync(c); !r.ok || strings.Contains(r.output, dir) {
		h.writeFile(rules, []byte("#\n")) // an empty file would keep the last rules
		c.asked = nil
		return
	}

	c.off = dir
	h.note("delete the ignored %s/%s", c.dir, dir)
	h.check(os.RemoveAll(h.path(c.dir, dir)))
	h.sync(c)
	h.auditRelay()
}

// auditLeftOff checks that a computer leaves off only what its user has asked for. The household
// renames no directory, so Hearth has no reason to add a rule.
func (h *household) auditLeftOff(c *computer) {
	h.t.Helper()
	rules, _ := os.ReadFile(h.path(c.dir, ".hearthignore.local")) // it need not exist
	for line := range strings.Lines(string(rules)) {
		dir := strings.Trim(line, "/\n")
		if strings.HasPrefix(line, "/") && !slices.Contains(c.asked, dir) {
			h.t.Fatalf("SPLIT: %s leaves %s off, although nobody asked for that", c.dir, dir)
		}
	}
}

// fileScan moves a file between an empty directory and the directory that the laptop leaves off,
// in either direction. The laptop must keep syncing the directory that was empty.
func (h *household) fileScan() {
	h.bringBack(h.desktop)
	if h.laptop.off == "" {
		h.leaveOffLaptop()
	}
	if h.laptop.off == "" {
		return
	}

	tray := h.newName("Tray")
	h.check(os.Mkdir(h.path(h.laptop.dir, tray), 0o700))
	h.settle()

	from, to := tray, h.laptop.off
	if h.rand.IntN(2) == 0 {
		from, to = to, from
	}
	scan := h.newName("scan")
	h.write(h.desktop, from+"/"+scan)
	h.sync(h.desktop)

	h.note("move %s from %s to %s", scan, from, to)
	h.check(os.MkdirAll(h.path(h.desktop.dir, to), 0o700))
	h.check(os.Rename(h.path(h.desktop.dir, from, scan), h.path(h.desktop.dir, to, scan)))
	h.sync(h.desktop)
	h.sync(h.laptop)

	h.write(h.desktop, tray+"/"+h.newName("ticket"))
	h.settle()
}

package main

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/maphash"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"
)

// The screen fits the window at its default size.
const (
	screenWidth, screenHeight = 1280, 800
	pixelBytes                = 4
)

// display is an Xvfb server with a window manager. Its framebuffer is memory-mapped, so
// reading it needs no X requests.
type display struct {
	number  string
	started []*exec.Cmd
	pixels  []byte // live framebuffer, in row order
	mapped  []byte
}

func newDisplay(ctx context.Context, folder string) (_ *display, err error) {
	d := &display{}
	defer func() {
		if err != nil {
			d.close()
		}
	}()
	pr, pw, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer pr.Close()
	// Xvfb picks a free display number and writes it to fd 3 when ready. A moving pointer would count as a frame.
	server := exec.CommandContext(ctx, "Xvfb", "-displayfd", "3", "-noreset", "-nocursor", "-nolisten", "tcp", "-fbdir", folder,
		"-screen", "0", fmt.Sprintf("%dx%dx24", screenWidth, screenHeight), "+extension", "GLX")
	server.ExtraFiles = []*os.File{pw}
	if err := errors.Join(d.start(server), pw.Close()); err != nil {
		return nil, err
	}
	if d.number, err = bufio.NewReader(pr).ReadString('\n'); err != nil {
		return nil, fmt.Errorf("starting Xvfb: %w", err)
	}
	d.number = ":" + strings.TrimSpace(d.number)
	manager := exec.CommandContext(ctx, "openbox")
	manager.Env = d.environment()
	if err := d.start(manager); err != nil {
		return nil, err
	}
	err = d.open(filepath.Join(folder, "Xvfb_screen0"))
	return d, err
}

func (d *display) start(c *exec.Cmd) error {
	if err := c.Start(); err != nil {
		return err
	}
	d.started = append(d.started, c)
	return nil
}

// open maps the framebuffer, an XWD file. Its first 32-bit word is the header length, and
// its twentieth is the number of 12-byte colormap entries before the pixels.
func (d *display) open(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	d.mapped, err = syscall.Mmap(int(f.Fd()), 0, int(info.Size()), syscall.PROT_READ, syscall.MAP_SHARED)
	if err != nil {
		return os.NewSyscallError("mmap", err)
	}
	const words = 20
	if len(d.mapped) < 4*words {
		return errors.New("framebuffer file has no header")
	}
	begin := int(binary.BigEndian.Uint32(d.mapped)) + 12*int(binary.BigEndian.Uint32(d.mapped[4*(words-1):]))
	if len(d.mapped) < begin+screenWidth*screenHeight*pixelBytes {
		return errors.New("framebuffer file is truncated")
	}
	d.pixels = d.mapped[begin:][:screenWidth*screenHeight*pixelBytes]
	return nil
}

// environment returns the environment for X clients.
func (d *display) environment() []string {
	return append(os.Environ(), "DISPLAY="+d.number, "WAYLAND_DISPLAY=", "DBUS_SESSION_BUS_ADDRESS=disabled:", "FYNE_THEME=light")
}

// input runs an xdotool command line.
func (d *display) input(ctx context.Context, line string) error {
	c := exec.CommandContext(ctx, "xdotool", strings.Fields(line)...)
	c.Env = d.environment()
	if out, err := c.CombinedOutput(); err != nil {
		return fmt.Errorf("xdotool %s: %w: %s", line, err, out)
	}
	return nil
}

// waitForWindow blocks until Hearth's window is visible.
func (d *display) waitForWindow(ctx context.Context) error {
	return d.input(ctx, "search --sync --onlyvisible --name ^Hearth$")
}

func (d *display) close() {
	for _, c := range d.started {
		_ = c.Process.Kill()
		_ = c.Wait()
	}
	if d.mapped != nil {
		_ = syscall.Munmap(d.mapped)
	}
}

// sampleInterval resolves 17 ms frames without taking much CPU from Hearth.
const sampleInterval = time.Millisecond

// rowStep is the distance between sampled pixel rows. It is less than the text height.
const rowStep = 6

// watch calls changed once initially and then on every screen change, until ctx is done.
func (d *display) watch(ctx context.Context, changed func(at time.Time)) {
	const stride = screenWidth * pixelBytes
	seed := maphash.MakeSeed()
	var last uint64
	ticks := time.NewTicker(sampleInterval)
	defer ticks.Stop()
	for first := true; ; first = false {
		var h maphash.Hash
		h.SetSeed(seed)
		for y := 0; y < len(d.pixels); y += rowStep * stride {
			_, _ = h.Write(d.pixels[y : y+stride])
		}
		sum := h.Sum64()
		if first || sum != last {
			changed(time.Now())
		}
		last = sum
		select {
		case <-ctx.Done():
			return
		case <-ticks.C:
		}
	}
}

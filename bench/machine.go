package main

import (
	"bytes"
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"hearth/relay/protocol"
)

// machine describes the hardware and its raw disk and hash speed.
type machine struct {
	day       time.Time
	processor string
	cores     int
	system    string
	disk      string
	syncs     float64 // synced 4 KiB appends per second
	links     float64 // chain links of 256 B entries per second
}

// calibrationTime is the duration of each raw speed test.
const calibrationTime = time.Second

// inspect describes this machine and the disk that holds folder.
func inspect(folder string) (machine, error) {
	m := machine{
		day: time.Now(), cores: runtime.NumCPU(), processor: runtime.GOARCH, system: runtime.GOOS,
		disk: diskOf(folder), links: linkRate(),
	}
	if info, err := os.ReadFile("/proc/cpuinfo"); err == nil {
		for line := range strings.Lines(string(info)) {
			if name, value, _ := strings.Cut(line, ":"); strings.TrimSpace(name) == "model name" {
				m.processor = strings.TrimSpace(value)
				break
			}
		}
	}
	if release, err := os.ReadFile("/proc/sys/kernel/osrelease"); err == nil {
		m.system += " " + string(bytes.TrimSpace(release))
	}
	var err error
	m.syncs, err = syncRate(folder)
	return m, err
}

// diskOf returns the file system that a folder is on, and its device.
func diskOf(folder string) string {
	mounts, err := os.ReadFile("/proc/self/mounts")
	if err != nil {
		return "unknown"
	}
	longest, disk := "", "unknown"
	for line := range strings.Lines(string(mounts)) {
		fields := strings.Fields(line) // device, mount point, type; see fstab(5)
		if len(fields) < 3 || len(fields[1]) < len(longest) {
			continue
		}
		if rel, err := filepath.Rel(fields[1], folder); err == nil && filepath.IsLocal(rel) {
			longest, disk = fields[1], fields[2]+" on "+fields[0]
		}
	}
	return disk
}

// syncRate measures synced appends per second, the limit for a relay without group
// commit.
func syncRate(folder string) (rate float64, err error) {
	f, err := os.CreateTemp(folder, "sync-")
	if err != nil {
		return 0, err
	}
	defer f.Close() // removed with the folder
	block := make([]byte, 4<<10)
	rand.Read(block)
	n := 0
	startedAt := time.Now()
	for ; time.Since(startedAt) < calibrationTime; n++ {
		if _, err := f.Write(block); err != nil {
			return 0, err
		}
		if err := f.Sync(); err != nil {
			return 0, err
		}
	}
	return float64(n) / time.Since(startedAt).Seconds(), nil
}

// linkRate measures links hashed per second on one core, the limit for a verifying
// reader.
func linkRate() float64 {
	chain := protocol.NewChain(0, protocol.Link{})
	data := make([]byte, smallEntry)
	startedAt := time.Now()
	for time.Since(startedAt) < calibrationTime {
		for range 1000 {
			chain.Next(1, data)
		}
	}
	return float64(chain.Seq()) / time.Since(startedAt).Seconds()
}

// String returns a one-line summary.
func (m machine) String() string {
	return fmt.Sprintf("%s. %s, %d cores; %s; %s: %s synced 4 KiB appends/s; %s links of 256 B hashed/s on one core; %s",
		m.day.Format(time.DateOnly), m.processor, m.cores, m.system, m.disk, formatFloat(m.syncs, 0), formatFloat(m.links, 0), runtime.Version())
}

//go:build !windows

package widgets

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

var (
	// drivePattern matches the mount points of memory sticks, other disks and shares on Linux.
	drivePattern = regexp.MustCompile(`^/(media|run/media|mnt)(/|$)`)

	// mountEscapes decodes a field of the mount table.
	mountEscapes = strings.NewReplacer(`\040`, " ", `\011`, "\t", `\012`, "\n", `\134`, `\`)
)

// drives returns the mount point of each disk and then the root folder. It accesses none of
// them, because a share may hang.
func drives() []string {
	table, _ := os.ReadFile("/proc/self/mounts")  // only Linux has it
	volumes, _ := filepath.Glob("/Volumes/[^.]*") // only macOS has them
	return slices.Concat(mountedDrives(string(table)), volumes, []string{"/"})
}

// mountedDrives returns the sorted drives in a mount table of Linux.
func mountedDrives(table string) (points []string) {
	for line := range strings.Lines(table) {
		fields := strings.Split(line, " ")
		if len(fields) > 1 && drivePattern.MatchString(fields[1]) {
			points = append(points, mountEscapes.Replace(fields[1]))
		}
	}

	slices.Sort(points)
	return slices.Compact(points)
}

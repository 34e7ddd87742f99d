package main

import (
	"debug/buildinfo"
	"flag"
	"io/fs"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"hearth/internal/manual"
	"hearth/internal/testutil/needtest"
)

// Each package has the whole manual, and the license of each module in its programs. The
// arguments are the packages' paths in the repository.
func TestPackagesAreComplete(t *testing.T) {
	needtest.Target(t, "package-test", flag.Arg(0))
	for _, name := range flag.Args() {
		t.Run(filepath.Base(name), func(t *testing.T) {
			dir := unpack(t, filepath.Join(root, name))
			checkManual(t, filepath.Dir(findFiles(t, dir, manual.Index)[0]))

			notices := output(t, "gzip", "--decompress", "--stdout", "--force", findFiles(t, dir, "THIRD-PARTY-LICENSES*")[0])
			programs := 0
			for _, file := range findFiles(t, dir, "hearth*") {
				info, err := buildinfo.ReadFile(file)
				if err != nil {
					continue
				}

				programs++
				for _, module := range info.Deps {
					if !strings.Contains(notices, "\n"+module.Path+" "+module.Version+": ") {
						t.Errorf("no license for %s in %s", module.Path, filepath.Base(file))
					}
				}
			}
			if programs == 0 {
				t.Error("the package has no program")
			}
		})
	}
}

func unpack(t *testing.T, file string) string {
	t.Helper()
	dir := t.TempDir()
	switch filepath.Ext(file) {
	case ".deb":
		output(t, "dpkg-deb", "--extract", file, dir)
	case ".zip":
		output(t, "unzip", file, "-d", dir)
	default:
		output(t, "tar", "--extract", "--file", file, "--directory", dir)
	}
	return dir
}

func output(t *testing.T, args ...string) string {
	t.Helper()
	out, err := exec.Command(args[0], args[1:]...).CombinedOutput()
	if err != nil {
		t.Fatalf("%q: %v\n%s", args, err, out)
	}
	return string(out)
}

// findFiles returns the paths below dir whose names match a pattern. There must be at least one.
func findFiles(t *testing.T, dir, pattern string) []string {
	t.Helper()
	var found []string
	check(t, filepath.WalkDir(dir, func(name string, _ fs.DirEntry, err error) error {
		if ok, _ := filepath.Match(pattern, filepath.Base(name)); ok {
			found = append(found, name)
		}
		return err
	}))
	if len(found) == 0 {
		t.Fatalf("the package has no %s", pattern)
	}
	return found
}

package main

import (
	"fmt"
	"io"
	"runtime"

	"hearth/internal/base/version"
)

type versionCommand struct{}

// Run prints the version and build information.
func (versionCommand) Run(out io.Writer) error {
	_, err := fmt.Fprintf(out, "hearth %s\ncommit %s of %s\n%s %s/%s\n",
		version.Current, commit, date, runtime.Version(), runtime.GOOS, runtime.GOARCH)
	return err
}

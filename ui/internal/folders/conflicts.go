package folders

import (
	"context"
	"path/filepath"
	"slices"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin/computer"
	"hearth/ui/internal/format"
	"hearth/ui/internal/platform"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// conflictRows returns one block for each file, with a line for each of its versions.
func (v *Screen) conflictRows(dir string, conflicts []computer.Conflict) (rows []fyne.CanvasObject) {
	for i, c := range conflicts {
		sameFile := func(other computer.Conflict) bool { return other.Original.Path == c.Original.Path }
		if c.Original.Path == "" {
			rows = append(rows, widgets.NewParagraph(printable(c.Copy.Path)+": rename or delete it yourself.", theme.ColorNameForeground))
			continue
		}
		if slices.ContainsFunc(conflicts[:i], sameFile) {
			continue
		}

		versions := []computer.FileVersion{c.Original}
		for _, other := range conflicts[i:] {
			if sameFile(other) {
				versions = append(versions, other.Copy)
			}
		}

		title := pathLabel(c.Original.Path, theme.ColorNameForeground)
		title.Style.Bold = true
		block := widgets.VBox(4, title)
		for n := range versions {
			block.Add(v.versionRow(dir, versions, n, c.IsDir))
		}
		rows = append(rows, block)
	}
	return rows
}

// versionRow describes versions[n]. The first version is the original, which isDir describes.
func (v *Screen) versionRow(dir string, versions []computer.FileVersion, n int, isDir bool) fyne.CanvasObject {
	file := versions[n]
	role := "Conflict copy"
	if n == 0 { // a half-restored file can have the same size and computer, and a newer date
		role = "Current"
	}

	text := role + " · " + size(file.Size) + " · " + v.origin(file.Time, file.Computer)
	open := widgets.NewButton("Open", func() {
		v.run("Cannot open the file", func(context.Context) error { return platform.OpenDocument(filepath.Join(dir, file.Path)) })
	})
	keep := widgets.NewButton(keepLabel(versions, n), func() {
		v.run("Cannot resolve the conflict", func(context.Context) error { return v.keepVersion(dir, versions, n) })
	})

	switch {
	case isDir && n > 0:
		keep.Hidden = true // a file cannot replace a directory
	case isDir:
		text, keep.Text = "Now a folder", "Keep the folder"
		open.Hidden = true
	case file.Deleted:
		text, keep.Text = "Deleted", "Keep it deleted"
		open.Hidden = true
	}
	return widgets.HBoxGrow(style.SmallGap, 0, mutedLine(text), keep, open)
}

// keepLabel names the computer of versions[n], if that tells it from the others.
func keepLabel(versions []computer.FileVersion, n int) string {
	shorten := func(v computer.FileVersion) string { return format.ShortenMiddle(printable(v.Computer), maxNameLen) }
	name := shorten(versions[n])
	for i, other := range versions {
		if name == "" || i != n && strings.EqualFold(shorten(other), name) {
			return "Keep this version"
		}
	}
	return "Keep " + name + "'s"
}

// keepVersion discards all versions but versions[n]. The original goes last, so that a failure
// leaves a conflict with the same choice.
func (v *Screen) keepVersion(dir string, versions []computer.FileVersion, n int) error {
	for i := 1; i < len(versions); i++ {
		if i == n {
			continue
		}
		if err := v.env.Folders.ResolveConflict(dir, versions[i].Path, false); err != nil {
			return err
		}
	}
	if n == 0 {
		return nil
	}
	return v.env.Folders.ResolveConflict(dir, versions[n].Path, true)
}

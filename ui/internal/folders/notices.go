package folders

import (
	"context"
	"slices"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/internal/admin"
	"hearth/relay/console"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/widgets"
)

// details returns what source knows about f beyond the released fields.
func details(source console.Folders, f console.Folder) (d admin.FolderDetails) {
	if manager, ok := source.(admin.Folders); ok {
		return manager.Details(f.Dir)
	}
	for _, path := range f.Conflicts {
		d.Conflicts = append(d.Conflicts, admin.Conflict{Copy: console.FileVersion{Path: path}})
	}
	return d
}

// MassChanges returns an issue for each mass change of the given folders, newest first.
func MassChanges(source console.Folders, folders ...console.Folder) (list []shell.Issue) {
	for _, f := range folders {
		changes := details(source, f).MassChanges
		dismiss := "Dismiss"
		if len(changes) > 1 {
			dismiss = "Dismiss all"
		}

		for _, m := range slices.Backward(changes) {
			what := "overwrote " + format.Plural(m.Changed, "file", "files")
			if m.Changed == 0 {
				what = "deleted " + format.Plural(m.Deleted, "file", "files")
			} else if m.Deleted > 0 {
				what += " and deleted " + format.Number(m.Deleted)
			}
			list = append(list, shell.Issue{
				Severity: shell.Warning,
				Title:    format.ShortenMiddle(printable(m.Computer), format.MaxTitleLen) + " " + what + " in " + quotedName(f) + ".",
				Advice:   format.DateTime(m.Time) + ". The earlier versions are in History.",
				Button:   "Undo…", Link: shell.Link{To: shell.UndoMassChange, Folder: f.Dir, Change: m.Number},
				OtherButton: dismiss, OtherLink: shell.Link{To: shell.DismissMassChanges, Folder: f.Dir},
			})
		}
	}
	return list
}

// Follow undoes or dismisses a mass change.
func (v *Screen) Follow(l shell.Link) {
	if l.To == shell.UndoMassChange {
		v.confirmRewind(console.Folder{Dir: l.Folder}, admin.Rewind{Path: ".", Undo: l.Change})
		return
	}
	v.run("Cannot dismiss the notice", func(context.Context) error { return v.manager.DismissMassChanges(l.Folder) })
}

func (v *Screen) conflictRow(f console.Folder, c admin.Conflict) fyne.CanvasObject {
	if c.Original.Path == "" {
		return widgets.NewParagraph(printable(c.Copy.Path), theme.ColorNameForeground)
	}

	describe := func(file console.FileVersion) string {
		return v.origin(file.Time, file.Computer) + ", " + size(file.Size)
	}
	original := describe(c.Original)
	if c.IsDir {
		original = "a folder"
	} else if c.Original.Deleted {
		original = "deleted"
	}

	resolve := func(keepCopy bool) {
		v.run("Cannot resolve the conflict", func(context.Context) error { return v.manager.ResolveConflict(f.Dir, c.Copy.Path, keepCopy) })
	}
	keepCopy := widgets.NewButton("Keep the other", func() { resolve(true) })
	keepCopy.Hidden = c.IsDir
	return widgets.Notice(printable(c.Original.Path), theme.ColorNameForeground, "This one: "+original+"\nThe other: "+describe(c.Copy),
		widgets.NewButton("Keep this one", func() { resolve(false) }), keepCopy)
}

// origin returns a text such as "Today 14:02, Laptop".
func (v *Screen) origin(t time.Time, computer string) string {
	when := format.DateTime(t)
	if format.Date(t) == format.Date(v.env.Now()) {
		when = "Today " + t.Local().Format(format.ClockLayout)
	}
	return when + ", " + printable(computer)
}

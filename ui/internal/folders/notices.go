package folders

import (
	"context"
	"slices"
	"time"

	"hearth/internal/base/wording"
	"hearth/relay/admin/computer"
	"hearth/relay/admin/problem"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
)

// MassChanges returns an issue for each mass change of the given folders, newest first.
func MassChanges(folders ...computer.Folder) (list []shell.Issue) {
	for _, f := range folders {
		dismiss := "Dismiss"
		if len(f.MassChanges) > 1 {
			dismiss = "Dismiss all"
		}

		for _, m := range slices.Backward(f.MassChanges) {
			p := problem.OfMassChange(f, m)
			list = append(list, shell.Issue{
				Code:     p.Code,
				Severity: shell.Warning,
				Title:    p.Title,
				Advice:   format.When(m.Time, time.Now()) + ". " + p.Advice,
				Button:   "Undo…", Link: shell.Link{To: shell.UndoMassChange, Folder: f.Dir, Change: m.Number},
				OtherButton: dismiss, OtherLink: shell.Link{To: shell.DismissMassChanges, Folder: f.Dir},
			})
		}
	}
	return list
}

// Follow opens the dialog that adds a folder, or undoes or dismisses a mass change.
func (v *Screen) Follow(l shell.Link) {
	if l.To == shell.AddFolder {
		v.openAddDialog()
		return
	}
	if l.To == shell.UndoMassChange {
		v.confirmRewind(computer.Folder{Dir: l.Folder}, computer.Rewind{Path: ".", Undo: l.Change})
		return
	}
	v.run("Cannot dismiss the notice", func(context.Context) error { return v.env.Folders.DismissMassChanges(l.Folder) })
}

// origin returns a text such as "Today 14:02, Laptop".
func (v *Screen) origin(t time.Time, computer string) string {
	return wording.Join(", ", format.When(t, v.env.Now()), printable(computer))
}

package folders

import (
	"context"
	"fmt"
	"path"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/internal/base/wording"
	"hearth/relay/admin/computer"
	"hearth/ui/internal/format"
	"hearth/ui/internal/platform"
	"hearth/ui/internal/widgets"
)

// confirmRewind shows what undoing a change, or restoring a folder to before one, does, and then does it.
func (v *Screen) confirmRewind(f computer.Folder, w computer.Rewind) {
	title := "Restore " + quotedName(f)
	result := "The folder is restored. "
	if w.Undo > 0 {
		title = "Undo the change in " + quotedName(f)
		result = "The change is undone. "
	}

	var d *taskDialog
	d = newTaskDialog(v, title, "Restore files", func() {
		d.start(func(ctx context.Context, progress func(done, total uint64)) (string, error) {
			plan, err := v.env.Folders.Rewind(ctx, f.Dir, w, progress)
			heading := result
			if len(plan.Expired)+len(plan.Kept) > 0 {
				heading = "Not all files were restored. "
			}
			return heading + strings.Join(describePlan(w, plan), " "), err
		})
	})
	if !d.dialog.Open() {
		return
	}

	d.showCancelOnly("Comparing the versions…")
	d.preparing.Start(v.env, func(ctx context.Context) (func(), error) {
		plan, err := v.env.Folders.PlanRewind(ctx, f.Dir, w)
		return func() {
			d.task.Button.Importance = widget.HighImportance
			d.task.Button.Hidden = len(plan.Files) == 0
			d.message.Hide()

			parts := []fyne.CanvasObject{widgets.NewParagraph(describeRewind(w, plan), theme.ColorNameForeground)}
			for _, text := range describePlan(w, plan) {
				parts = append(parts, widgets.NewParagraph(text, theme.ColorNameForeground))
			}
			d.setForm(nil, parts...)
		}, err
	}, d.showError, func() {})
}

func describeRewind(w computer.Rewind, plan computer.RewindPlan) string {
	switch {
	case plan.MovedTo != "":
		return "The folder has moved to a new passphrase, so the files are restored on this computer only, and none is deleted. " +
			"If you enter that passphrase later, repeat the restore."
	case w.Undo > 0:
		return "The files of this change return to their earlier state, on all computers. Later edits stay. You can undo the restore from History."
	}
	return "The folder returns to its state before this change, on all computers. Later changes are undone too. You can undo the restore from History."
}

// describePlan returns paragraphs.
func describePlan(w computer.Rewind, plan computer.RewindPlan) []string {
	text := "No file needs to change."
	if len(plan.Files) > 0 {
		text = "Files: " + describeEdits(plan.Edits) + "."
	}

	var deleted []string
	for _, e := range plan.Files {
		if e.Action == computer.Deleted {
			deleted = append(deleted, e.Path)
		}
	}
	if len(deleted) > 0 {
		text += " This deletes " + listPaths(deleted) + "."
	}

	paragraphs := []string{text}
	add := func(text string, paths []string) {
		if len(paths) > 0 {
			paragraphs = append(paragraphs, fmt.Sprintf(text, format.Plural(len(paths), "file", "files"))+": "+listPaths(paths)+".")
		}
	}

	add("It leaves %s of this change, edited since; History has the earlier versions", plan.Kept)
	if w.Undo > 0 {
		add("It keeps the later changes to %s", plan.Later)
	} else {
		add("It drops the later changes to %s", plan.Later)
	}

	if plan.Unread == "" {
		add("%s cannot be restored, because the relay no longer has the content", plan.Expired)
		return paragraphs
	}
	add("%s cannot be restored yet", plan.Expired)
	return append(paragraphs, wording.Sentence(printable(plan.Unread)))
}

func (v *Screen) restoreFile(f computer.Folder, version computer.FileVersion) {
	v.runTask("Restore a file", func(ctx context.Context, _ func(done, total uint64)) (string, error) {
		kept, err := v.env.Folders.Restore(ctx, f.Dir, version)
		text := fmt.Sprintf("Restored version %d of “%s”.", version.Number, path.Base(version.Path))
		if kept != "" {
			text += " Unsynced changes are kept as “" + path.Base(kept) + "”."
		}
		return text, err
	})
}

func (v *Screen) openCopy(f computer.Folder, version computer.FileVersion) {
	v.runTask("Open a copy", func(ctx context.Context, progress func(done, total uint64)) (string, error) {
		name, err := v.env.Folders.CopyVersion(ctx, f.Dir, version, progress)
		if err != nil {
			return "", err
		}
		return "", platform.OpenDocument(name)
	})
}

// runTask runs work in a dialog without a form.
func (v *Screen) runTask(title string, work func(context.Context, func(done, total uint64)) (string, error)) {
	d := newTaskDialog(v, title, "", func() {})
	if d.dialog.Open() {
		d.showCancelOnly("")
		d.start(work)
	}
}

package shell

import (
	"context"
	"fmt"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/internal/base/wording"
	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const (
	repairDialogWidth = 520

	// maxRepairLines is the number of streams, and of unreadable backups, that the result names.
	maxRepairLines = 3
)

// ShowRepair replaces the relay's lost blobs from its backups, behind a dialog that then shows
// the result. Closing the dialog cancels the repair.
func ShowRepair(env *Env, w fyne.Window) {
	job := new(Job)
	d := widgets.NewPagedDialog(w, "Repair stored files", repairDialogWidth, func() { job.Cancel() })
	if !d.Open() {
		return
	}

	cancel := widgets.NewButton("Cancel", d.Close)
	status := widgets.NewParagraph("Searching the backups for sound copies…", theme.ColorNameForeground)
	bar := widget.NewProgressBarInfinite()
	slim := widgets.NewContainer(widgets.FixedHeight(style.ProgressBarHeight), bar)
	d.Show(widgets.Page(status, slim, widgets.ButtonRow(cancel)), nil)

	finish := func(text string) {
		closeButton := widgets.PrimaryButton("Close", d.Close)
		d.Show(widgets.Page(widgets.NewParagraph(text, theme.ColorNameForeground), widgets.ButtonRow(closeButton)), closeButton)
		env.Reload()
	}
	job.Start(env, func(ctx context.Context) (func(), error) {
		r, err := env.Owner.RepairBlobs(ctx, admin.RepairRequest{})
		return func() { finish(repairSummary(r)) }, err
	}, func(err error) { finish(wording.Sentence("cannot repair: " + format.ErrorClause(err))) }, bar.Stop)
}

// repairSummary describes the result of a repair.
func repairSummary(r admin.Repair) string {
	var repaired int
	var lost []string
	for _, s := range r.Streams {
		repaired += s.Repaired
		if s.Remaining() > 0 {
			name := format.ShortenMiddle(format.StreamName(s.StreamRef), format.MaxTitleLen)
			lost = append(lost, fmt.Sprintf("“%s” still has %s without a sound copy.", name, format.Plural(s.Remaining(), "blob", "blobs")))
		}
	}

	text := "Repaired " + format.Plural(repaired, "blob", "blobs") + " from the backups."
	if r.Complete() {
		return text + " No stored file is known to be missing or corrupt."
	}

	var problems []string
	for _, s := range r.Sources {
		if s.Problem != "" {
			problems = append(problems, wording.Sentence("cannot search "+s.Location+": "+s.Problem))
		}
	}

	paragraphs := []string{text + "\n" + firstLines(lost)}
	if len(problems) > 0 {
		paragraphs = append(paragraphs, firstLines(problems))
	}
	paragraphs = append(paragraphs, admin.CleanupAdvice, "To give up what has no copy, run hearth cleanup DIR --give-up. "+admin.GiveUpAppAdvice)
	return strings.Join(paragraphs, "\n\n")
}

// firstLines joins the first few lines and counts the rest.
func firstLines(lines []string) string {
	text := strings.Join(lines[:min(len(lines), maxRepairLines)], "\n")
	if more := len(lines) - maxRepairLines; more > 0 {
		text += fmt.Sprintf("\nAnd %d more.", more)
	}
	return text
}

package folders

import (
	"context"
	"slices"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"
	"github.com/dustin/go-humanize"

	"hearth/internal/base/input"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// forever is the period with which nothing expires.
const forever time.Duration = -1

// frameHeight is the most that the dialog needs besides its choices, which scroll if they are taller.
const frameHeight = 210

// fitHeight returns a layout that makes a scroller as tall as its content, up to a limit.
func fitHeight(content fyne.CanvasObject, limit float32) widgets.MinSizeFunc {
	return func(own fyne.Size) fyne.Size { return fyne.NewSize(own.Width, min(content.MinSize().Height, limit)) }
}

// cleanupDialog shows what a clean-up frees, and runs it.
type cleanupDialog struct {
	*taskDialog
	screen *Screen
	dir    string

	saved     time.Duration // the weekly period
	periods   []time.Duration
	shownPlan computer.CleanupPlan

	intro, effect, caveats *widgets.Paragraph
	warning                *widgets.Paragraph
	markedText, lostText   *widgets.Paragraph
	freesAge, freesPurge   *widgets.Label
	period                 *widgets.DropDown
	deleted                *deletedList
	purge                  *fyne.Container

	weekly, unfinished, marked, giveUp *widgets.Check
}

func (v *Screen) openCleanupDialog(f computer.Folder) {
	d := &cleanupDialog{screen: v, dir: f.Dir}
	d.taskDialog = newTaskDialog(v, "Delete earlier versions of "+quotedName(f), "Save", d.run)
	if !d.dialog.Open() {
		return
	}

	if v.env.Link != nil && v.env.Owner == nil {
		d.showCancelOnly("Deleting earlier versions needs an administrator. Use the relay’s computer, or make this one an administrator under Devices there. " +
			"If this computer is full, choose More > " + freeUpSpace)
		return
	}

	d.showCancelOnly("Measuring the history…")
	d.preparing.Start(v.env, func(ctx context.Context) (func(), error) {
		keep, err := v.env.Folders.WeeklyPeriod(d.dir)
		if err != nil {
			return nil, err
		}
		plan, err := v.env.Folders.PlanCleanup(ctx, d.dir, computer.CleanupPolicy{Keep: keep})
		return func() { d.showForm(keep, plan) }, err
	}, d.showError, func() {})
}

func (d *cleanupDialog) showForm(keep *time.Duration, plan computer.CleanupPlan) {
	d.saved = forever
	if keep != nil {
		d.saved = *keep
	}
	d.periods = []time.Duration{forever, 365 * format.Day, 90 * format.Day, 30 * format.Day, 7 * format.Day, 0}
	if !slices.Contains(d.periods, d.saved) { // from "hearth cleanup"
		d.periods = append(d.periods, d.saved)
	}

	d.period = widgets.NewDropDown(nil, nil)
	for _, period := range d.periods {
		d.period.Options = append(d.period.Options, periodName(period))
	}
	d.period.Selected = periodName(d.saved)
	d.period.OnChanged = widgets.GuardArg(func(string) {
		d.weekly.Checked = d.keep() == d.saved && d.saved != forever // another period is weekly only on request
		d.replan()
	})

	d.weekly = widgets.NewCheck("Repeat every week", func(bool) { d.showPlan(d.shownPlan) })
	d.weekly.Checked = d.saved != forever

	d.intro = widgets.NewParagraph("Earlier versions and deleted files use "+size(plan.History)+" on the relay.", style.ColorMuted)
	d.warning = widgets.NewMessage(theme.ColorNameWarning)
	d.effect = widgets.NewParagraph("", style.ColorMuted)
	d.markedText = widgets.SmallPrint("")
	d.lostText = widgets.SmallPrint("")
	d.caveats = widgets.SmallPrint("")
	d.freesAge = widgets.NewLabel("", theme.ColorNameForeground)
	d.freesPurge = widgets.NewLabel("", theme.ColorNameForeground)
	d.deleted = newDeletedList(d.replan)

	replan := func(bool) { d.replan() }
	d.unfinished = widgets.NewCheck("Also remove "+size(plan.Spared)+" of unfinished uploads, which are kept for 7 days", replan)
	d.unfinished.Hidden = plan.Spared == 0
	d.marked = widgets.NewCheck("Also remove the versions that were marked for removal elsewhere", replan)
	d.giveUp = widgets.NewCheck("Give up the content that the relay has lost", replan)

	d.task.OnFailure = d.replanAfter
	d.purge = widgets.VBox(4, widgets.HBoxGrow(style.SmallGap, 0, widgets.Bold("Remove deleted files for good"), d.freesPurge), d.deleted.content)
	choices := widgets.Page(widgets.VBox(2, d.intro, d.giveUp, d.lostText),
		widgets.VBox(2, widgets.HBoxGrow(style.SmallGap, 1, widgets.Bold("Keep earlier versions for"), widgets.HBoxLeft(d.period, d.weekly), d.freesAge), d.effect),
		d.purge,
		widgets.VBox(0, d.unfinished, d.marked, d.markedText, d.caveats),
	)

	limit := d.screen.window.Canvas().Size().Height - frameHeight
	d.setForm(d.period,
		widgets.NewContainer(fitHeight(choices, limit), widgets.Scrolled(choices)),
		widgets.VBox(2, d.warning, widgets.NewParagraph("The data is removed from History on all devices. This cannot be undone.", theme.ColorNameForeground)),
	)
	d.showPlan(plan)
}

func periodName(period time.Duration) string {
	switch {
	case period == forever:
		return "Forever"
	case period%format.Day == 0:
		return format.Plural(int(period/format.Day), "day", "days")
	}
	return input.SpellDuration(period)
}

func (d *cleanupDialog) keep() time.Duration { return d.periods[d.period.SelectedIndex()] }

func (d *cleanupDialog) policy() computer.CleanupPolicy {
	p := computer.CleanupPolicy{Purge: d.deleted.selection(), Unfinished: d.unfinished.Checked, Marked: d.marked.Checked, GiveUp: d.giveUp.Checked}
	if d.keep() != forever {
		p.Keep = new(d.keep())
	}
	return p
}

// weeklyPeriod returns the weekly period that the choices lead to. A clean-up with another
// period leaves the saved one alone, and "Forever" ends it.
func (d *cleanupDialog) weeklyPeriod() time.Duration {
	switch {
	case d.weekly.Checked:
		return d.keep()
	case d.keep() == d.saved || d.keep() == forever:
		return forever
	}
	return d.saved
}

// replan disables the button until the dialog shows the effect of the current choices.
func (d *cleanupDialog) replan() { d.replanAfter(nil) }

// replanAfter is like replan, and shows the failure of a run, which may have done a part of its plan.
func (d *cleanupDialog) replanAfter(failure error) {
	if !d.dialog.IsOpen() {
		return
	}

	d.preparing.Cancel()
	d.shownPlan.Run = nil
	d.task.Button.Disable()
	if failure != nil {
		d.showError(failure)
	}

	policy := d.policy()
	d.preparing = new(shell.Job)
	d.preparing.Start(d.screen.env, func(ctx context.Context) (func(), error) {
		plan, err := d.screen.env.Folders.PlanCleanup(ctx, d.dir, policy)
		return func() {
			d.showPlan(plan)
			d.showError(failure)
		}, err
	}, d.showError, func() {})
}

func (d *cleanupDialog) showPlan(plan computer.CleanupPlan) {
	d.shownPlan = plan
	if plan.Run == nil { // the next plan is on its way
		return
	}

	d.freesAge.Set("Frees " + size(plan.FreesAge))
	d.freesPurge.Set("Frees " + size(max(0, plan.Frees-plan.FreesAge)))
	d.weekly.Hidden = d.keep() == forever
	d.weekly.Refresh()

	effect := "No version expires."
	if d.keep() != forever {
		effect = "Removes " + format.Plural(plan.Expired, "version", "versions") + " replaced before " + format.DateTime(plan.Before) + "."
	}
	d.effect.Set(effect + " " + describeWeekly(d.weeklyPeriod()))

	d.deleted.update(plan.Deleted, d.deleted.unselected(plan.Emptied))
	d.purge.Hidden = len(plan.Deleted) == 0

	d.marked.Hidden = len(plan.Marked) == 0
	d.markedText.SetOrHide(describeMarked(plan.Marked))
	d.giveUp.Hidden = plan.Lost == 0
	d.lostText.SetOrHide(describeLost(plan.CleanupEffect, d.giveUp.Checked))
	d.warning.SetOrHide(describeMassChanges(plan.MassChanges))
	d.caveats.Set(describeCaveats(plan, d.deleted.unselected(plan.Paths)))

	d.showButton()
	d.showError(nil)
}

func (d *cleanupDialog) showButton() {
	button := d.task.Button
	button.Text = "Save"
	button.Importance = widget.HighImportance
	if d.shownPlan.Removes() {
		button.Text = "Remove " + size(d.shownPlan.Frees) + " for good"
		button.Importance = widget.DangerImportance
	}
	if d.shownPlan.Lost > 0 && d.shownPlan.Frees == 0 && d.shownPlan.Expired+d.shownPlan.Purged == 0 {
		button.Text = "Remove damaged data"
	}
	if len(d.shownPlan.GivenUp) > 0 {
		button.Text = "Give up and remove for good"
	}

	button.Disable()
	if d.shownPlan.Removes() || d.weeklyPeriod() != d.saved {
		button.Enable()
	}
}

// run saves the weekly period, and runs the plan that the dialog shows.
func (d *cleanupDialog) run() {
	plan := d.shownPlan
	if plan.Run == nil {
		return
	}

	weekly := d.weeklyPeriod()
	changed := weekly != d.saved
	var keep *time.Duration
	if weekly != forever {
		keep = &weekly
	}

	d.start(func(ctx context.Context, progress func(done, total uint64)) (string, error) {
		freed, err := plan.Run(ctx, progress)
		if err == nil && changed {
			err = d.screen.env.Folders.SetWeeklyPeriod(d.dir, keep)
		}

		result := "Freed " + size(freed) + ". " + describeWeekly(weekly) + describeStreams(plan.Streams)
		if plan.Lost > 0 {
			result += "\n\n" + admin.BackUpAgainAdvice
		}
		return result, err
	})
}

func size(bytes int64) string { return humanize.Bytes(uint64(bytes)) }

package backups

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/internal/admin"
	"hearth/relay/console"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// LoadOffsite returns the state of the off-site backups, or nil if the relay is too old for them.
func LoadOffsite(ctx context.Context, c admin.Buckets) (state *admin.Offsite, err error) {
	o, err := c.Offsite(ctx)
	switch {
	case err == nil:
		state = &o
	case !errors.Is(err, admin.ErrUnsupported) && !errors.Is(err, console.ErrNotFound):
		return nil, fmt.Errorf("cannot list off-site backups: %w", err)
	}
	return state, nil
}

// offsiteCards shows the plan, status and list of the off-site backups, and offers a takeover.
type offsiteCards struct {
	env      *shell.Env
	window   fyne.Window
	onResize func()
	state    admin.Offsite
	job      *shell.Job // a manual backup
	result   string     // of the last manual backup, unless it succeeded

	start, cancel, takeOver       *widgets.Button
	times, failed, notes, foreign *widgets.Paragraph
	address                       *widgets.Label
	every                         *presetList[time.Duration]
	keep                          *presetList[int]
	limit                         *presetList[int64]
	kept                          *fyne.Container

	takeover, offer, plan, list *widgets.Panel
}

// newOffsiteCards returns hidden cards. setUp opens the dialog for the bucket.
func newOffsiteCards(env *shell.Env, w fyne.Window, setUp, onResize func()) *offsiteCards {
	c := &offsiteCards{
		env: env, window: w, onResize: onResize,
		times: text(""), failed: errorText(nil), notes: widgets.NewMessage(style.ColorMuted), foreign: widgets.NewParagraph("", style.ColorMuted),
		address: widgets.NewLabel("", theme.ColorNameForeground), kept: widgets.VBox(0),
	}
	c.start = widgets.NewButton("Back up now", c.backUp)
	c.cancel = widgets.NewButton("Cancel", func() { c.job.Cancel() })
	c.takeOver = widgets.PrimaryButton("Take over…", c.confirmTakeover)
	c.address.Truncate, c.address.TruncateMiddle = true, true

	c.every = newPresetList(intervals, func(d time.Duration) { c.save(admin.OffsiteChange{Every: &d}) })
	c.keep = newPresetList(presets(keepLabel, keepCounts...), func(n int) { c.save(admin.OffsiteChange{Keep: &n}) })
	c.limit = newPresetList(presets(limitLabel, 0, 250e3, 500e3, 1e6, 2e6, 5e6, 10e6), func(n int64) { c.save(admin.OffsiteChange{Limit: &n}) })

	heading := func(title string, text *widgets.Paragraph, buttons ...fyne.CanvasObject) fyne.CanvasObject {
		return widgets.HBoxGrow(style.SmallGap, 0, widgets.VBox(3, widgets.Bold(title), text), widgets.HBox(style.SmallGap, buttons...))
	}
	offer := widgets.NewParagraph("Keep encrypted backups in S3-compatible storage, safe from fire and theft.", style.ColorMuted)
	c.takeover = widgets.Card(widgets.Padded(heading("Another copy of this relay owns the storage", c.foreign, c.takeOver), style.Gap, 12))
	c.offer = widgets.Card(widgets.Padded(heading("Off-site", offer, widgets.NewButton("Set up…", setUp)), style.Gap, 12))
	c.plan = widgets.Card(widgets.VBox(0,
		widgets.Padded(widgets.VBox(5, heading("Off-site", c.times, c.cancel, c.start), c.failed, c.notes), style.Gap, 12),
		widget.NewSeparator(),
		shell.FormRow("Bucket", "Only new files are uploaded",
			widgets.HBoxGrow(style.SmallGap, 0, c.address, widgets.NewButton("Change…", setUp), widgets.NewButton("Remove…", c.confirmRemove))),
		widget.NewSeparator(),
		scheduleRow(c.every, c.keep),
		widget.NewSeparator(),
		shell.FormRow("Upload limit", "1 MB/s is 8 Mbit/s", widgets.HBoxLeft(widgets.FixedWidth(presetWidth, c.limit.DropDown))),
	))
	c.list = widgets.Card(widgets.VBox(0, widgets.Padded(widgets.Bold("Off-site backups"), style.Gap, 12), c.kept))
	c.takeover.Hidden, c.offer.Hidden, c.plan.Hidden, c.list.Hidden = true, true, true, true
	return c
}

func limitLabel(n int64) string {
	if n == 0 {
		return "No limit"
	}
	return format.ByteSize(uint64(n)) + "/s"
}

func (c *offsiteCards) show(o admin.Offsite) {
	before := c.state
	c.state = o
	if before.Bucket != o.Bucket || !reflect.DeepEqual(before.Backups.Kept, o.Backups.Kept) {
		c.result = ""
		showList(c.kept, "bucket", o.Backups.Kept, c.restoreButton)
	}
	if !reflect.DeepEqual(before, o) || c.offer.Hidden && c.plan.Hidden {
		c.refresh()
	}
}

func (c *offsiteCards) restoreButton(name string) *widgets.Button {
	b := c.state.Bucket
	b.URL += "/" + name
	return restoreBucketButton(c.env, "Restore…", b)
}

func (c *offsiteCards) refresh() {
	o, b := c.state, c.state.Backups
	c.takeover.Hidden = len(o.Foreign) == 0
	c.plan.Hidden = o.Bucket.URL == ""
	c.offer.Hidden = !c.plan.Hidden
	c.list.Hidden = len(b.Kept) == 0
	c.start.Hidden = b.Running || c.job.Running()
	c.cancel.Hidden = !c.job.Running()

	c.address.Set(o.Bucket.URL)
	c.every.show(b.Every, everyLabel)
	c.keep.show(b.Keep, keepLabel)
	c.limit.show(o.Limit, limitLabel)

	c.refreshTimes()
	c.notes.SetOrHide(o.Note)
	c.foreign.Set("After a restore or a move, this relay needs a takeover of " + strings.Join(o.Foreign, " and ") + ".")
	c.failed.SetOrHide(cmp.Or(b.Failed, c.result))
	if slices.Contains(o.Foreign, o.Bucket.URL) {
		c.failed.SetOrHide("Backups are paused until you take over the bucket.")
	}
	c.onResize()
}

func (c *offsiteCards) refreshTimes() {
	b := c.state.Backups
	status := backupTimes(b, c.env.Now())
	if b.Running && b.Total > 0 {
		status += " Uploading… " + format.ByteSize(b.Done) + " of " + format.ByteSize(b.Total)
	}
	c.times.Set(status)
}

// backUp starts a backup. Reloads show its progress, as they do for a scheduled one.
func (c *offsiteCards) backUp() {
	c.result = ""
	c.env.Uploading = true
	c.job = new(shell.Job)
	c.job.Start(c.env, func(ctx context.Context) (func(), error) {
		_, err := c.env.Console.BackUpOffsite(ctx, console.Bucket{})
		return func() {}, err
	}, func(err error) {
		c.result = format.Sentence("backup failed: " + err.Error())
		c.refresh()
	}, func() {
		c.env.Uploading = false
		c.refresh()
		c.env.Reload()
	})
	c.refresh()
}

func (c *offsiteCards) save(change admin.OffsiteChange) {
	c.env.RunAsync(func(ctx context.Context) (func(), error) {
		return c.env.Reload, c.env.Console.ChangeOffsite(ctx, change)
	}, func(err error) {
		c.refresh()
		widgets.ShowError(c.window, "Cannot change the setting", err)
	})
}

func (c *offsiteCards) confirmRemove() {
	const text = "Off-site backups stop, and Hearth forgets the bucket and its key. Nothing in the bucket is deleted, so your provider may still charge for it."
	shell.Confirm(c.window, "Remove the bucket?", text, "Remove", func() {
		c.job.Cancel()
		c.save(admin.OffsiteChange{Bucket: new(console.Bucket)})
	})
}

// confirmTakeover disables the button during a takeover, which may have to upload content.
func (c *offsiteCards) confirmTakeover() {
	const text = "The other copy of this relay stops its backups there and can delete nothing there. If that copy is still in use and this one is only a test, cancel."
	shell.Confirm(c.window, "Take over the storage?", text, "Take over", func() {
		c.takeOver.Disable()
		c.foreign.Set("Taking over…")
		new(shell.Job).Start(c.env, func(ctx context.Context) (func(), error) {
			_, err := c.env.Console.TakeOver(ctx, admin.Takeover{})
			return c.env.Reload, err
		}, func(err error) {
			c.refresh()
			widgets.ShowError(c.window, "Cannot take over", err)
		}, c.takeOver.Enable)
	})
}

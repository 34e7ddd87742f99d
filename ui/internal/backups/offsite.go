package backups

import (
	"context"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// offsiteForm edits the plan of the off-site backups.
type offsiteForm struct {
	env      *shell.Env
	window   fyne.Window
	onRemove func()
	state    admin.Offsite

	address  *widgets.Label
	schedule *scheduleForm
	limit    *presetList[int64]

	offer, plan *widgets.Panel
}

const offsiteOffer = "Keep encrypted backups in S3-compatible storage, safe from fire and theft."

// newOffsiteForm returns hidden cards. It calls onRemove before it removes the bucket.
func newOffsiteForm(env *shell.Env, w fyne.Window, onRemove func()) *offsiteForm {
	f := &offsiteForm{env: env, window: w, onRemove: onRemove, address: widgets.NewLabel("", theme.ColorNameForeground)}
	f.address.Truncate, f.address.TruncateMiddle = true, true
	f.schedule = newScheduleForm(env, w, f.save)
	f.limit = newPresetList(presets(format.SpeedLimit, 0, 250e3, 500e3, 1e6, 2e6, 5e6, 10e6), func(n int64) { f.save(admin.OffsiteChange{Limit: &n}) })

	f.offer = noticeCard(offsiteName, widgets.NewParagraph(offsiteOffer, style.ColorMuted), widgets.NewButton("Set up…", f.editBucket))
	f.plan = formCard(
		shell.FormRow(offsiteName, "Only new files are uploaded",
			widgets.HBoxGrow(style.SmallGap, 0, f.address, widgets.NewButton("Change…", f.editBucket), widgets.NewButton("Remove…", f.confirmRemove))),
		f.schedule.content,
		shell.FormRow("Upload limit", "1 MB/s is 8 Mbit/s", widgets.HBoxLeft(widgets.FixedWidth(presetWidth, f.limit.DropDown))),
	)
	f.plan.Hidden = true
	return f
}

func (f *offsiteForm) editBucket() { openBucketDialog(f.env, f.window, f.state) }

func (f *offsiteForm) show(o admin.Offsite) {
	f.state = o
	f.plan.Hidden = o.Bucket.URL == ""
	f.offer.Hidden = !f.plan.Hidden

	f.address.Set(o.Bucket.URL)
	f.schedule.show(o.Backups)
	f.limit.show(o.Limit, format.SpeedLimit)
}

func (f *offsiteForm) save(change admin.OffsiteChange) {
	f.env.RunAsync(func(ctx context.Context) (func(), error) {
		return f.env.Reload, f.env.Owner.ChangeOffsite(ctx, change)
	}, func(err error) {
		f.schedule.reset()
		f.limit.show(f.state.Limit, format.SpeedLimit)
		widgets.ShowError(f.window, "Cannot change the setting", err)
	})
}

func (f *offsiteForm) confirmRemove() {
	const text = "Off-site backups stop, and Hearth forgets the bucket and its key. Nothing in the bucket is deleted, so your provider may still charge for it."
	shell.Confirm(f.window, "Remove the bucket?", text, "Remove", func() {
		f.onRemove()
		f.save(admin.OffsiteChange{Bucket: new(admin.Bucket)})
	})
}

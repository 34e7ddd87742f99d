package automations

import (
	"context"
	"strings"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/internal/base/input"
	"hearth/relay/admin"
	"hearth/relay/admin/jobs"
	"hearth/ui/internal/format"
	"hearth/ui/internal/ntfyform"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

const (
	jobTitle       = "Watch a job"
	jobDialogWidth = 700
)

var jobPeriods = []widgets.Option[time.Duration]{
	{Name: "5 minutes", Value: 5 * time.Minute},
	{Name: "Hour", Value: time.Hour},
	{Name: "Day", Value: format.Day},
	{Name: "Week", Value: 7 * format.Day},
	{Name: "Month", Value: 30 * format.Day},
}

// jobDialog asks for a job's name and period, then shows the command that reports the job.
type jobDialog struct {
	env       *shell.Env
	dialog    *widgets.PagedDialog // locked while saving
	job       jobs.Spec
	onCreated func(admin.RuleRef)

	name   *widgets.Entry
	phone  *ntfyform.Form
	cancel *widgets.Button
	page   *fyne.Container
}

func openJobDialog(env *shell.Env, w fyne.Window, onCreated func(admin.RuleRef)) {
	env.RunAsync(func(ctx context.Context) (func(), error) {
		resources, err := env.Owner.Resources(ctx)
		return func() {
			d := &jobDialog{env: env, dialog: widgets.NewPagedDialog(w, jobTitle, jobDialogWidth, env.Reload), onCreated: onCreated}
			if d.dialog.Open() {
				d.showForm(resources.Channels)
			}
		}, err
	}, func(err error) { widgets.ShowError(w, "Cannot open the template", err) })
}

func (d *jobDialog) showForm(channels []admin.Channel) {
	d.name = widgets.NewEntry()
	d.name.SetPlaceHolder("Such as nightly job")
	d.name.OnSubmitted = widgets.GuardArg(func(string) { d.create() })

	hint := widgets.NewParagraph("", style.ColorMuted)
	choices := widgets.NewRadioButtons(widgets.OptionNames(jobPeriods), func(i int) {
		d.job.Limit = jobs.Limit(jobPeriods[i].Value)
		hint.Set("You get an alert on Overview if the job fails, after " + input.SpellDuration(d.job.Limit) + " without a success, and when it works again.")
	})
	period := widgets.HBox(style.SmallGap)
	for i, choice := range choices {
		choice.SetChecked(jobPeriods[i].Value == format.Day)
		period.Add(choice)
	}

	d.phone = ntfyform.NewForm(d.env, d.relayout)
	d.phone.Content.Hide()
	d.cancel = widgets.NewButton("Cancel", d.dialog.Close)
	d.page = widgets.Page(
		widgets.VBox(style.SmallGap, widgets.Field("Job", d.name), widgets.Field("Runs every", period), hint, d.channelChoice(channels)),
		d.phone.Content, d.phone.Status, widgets.ButtonRow(d.cancel, widgets.PrimaryButton("Create alert", d.create)),
	)
	d.dialog.Show(d.page, d.name)
}

// channelChoice preselects the first channel that can deliver, or offers to add a phone.
func (d *jobDialog) channelChoice(channels []admin.Channel) fyne.CanvasObject {
	var options []widgets.Option[string]
	for _, c := range channels {
		if c.Warning == "" {
			options = append(options, widgets.Option[string]{Name: c.Name, Value: c.Name})
		}
	}
	if len(options) == 0 {
		check := widgets.NewCheck("Also alert my phone", func(on bool) {
			d.phone.Content.Hidden = !on
			d.relayout()
		})
		return check
	}

	options = append(options, widgets.Option[string]{Name: "No phone"})
	var list *widgets.DropDown
	list = widgets.NewDropDown(widgets.OptionNames(options), func(string) { d.job.Channel = widgets.SelectedValue(options, list) })
	list.SetSelectedIndex(0)
	return widgets.Field("Send to", list)
}

func (d *jobDialog) relayout() { d.dialog.Show(d.page, nil) }

func (d *jobDialog) create() {
	if d.dialog.Locked {
		return
	}
	spec := d.job
	spec.Name = strings.TrimSpace(d.name.Text)
	var newPhone *admin.ChannelRequest
	if d.phone.Content.Visible() {
		newPhone = new(d.phone.Request())
	}

	d.dialog.Locked = true
	d.cancel.Disable()
	d.env.RunAsync(func(ctx context.Context) (func(), error) {
		hook, err := addJob(ctx, d.env.Owner, spec, newPhone)
		info := shareInfo(ctx, d.env, hook)
		return func() {
			d.dialog.Locked = false
			d.onCreated(jobs.Rule(hook.Hook))
			d.page = jobCommands(d.env, hook, info, d.dialog.Close)
			d.relayout()
		}, err
	}, func(err error) {
		d.dialog.Locked = false
		d.cancel.Enable()
		d.phone.ShowStatus(format.Error(err), theme.ColorNameError)
	})
}

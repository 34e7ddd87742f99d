package backups

import (
	"context"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// bucketDialog sets up or changes the bucket of the off-site backups.
type bucketDialog struct {
	*widgets.PagedDialog
	env     *shell.Env
	current admin.Bucket
	test    *shell.Job
	key     *keyDialog // shows its pages in this dialog

	form    *bucketForm
	outcome *widgets.Paragraph
	page    fyne.CanvasObject
}

func openBucketDialog(env *shell.Env, w fyne.Window, current admin.Offsite) {
	d := &bucketDialog{env: env, current: current.Bucket, outcome: widgets.NewMessage(style.ColorMuted)}
	d.PagedDialog = widgets.NewPagedDialog(w, "Off-site backups", dialogWidth, func() { d.test.Cancel() })
	d.key = &keyDialog{PagedDialog: d.PagedDialog, env: env, window: w, newPlace: true}
	keyHint := ""
	if current.HasKey {
		keyHint = "Empty for the stored bucket key"
	}
	d.form = newBucketForm(current.Bucket, keyHint, d.save)
	d.page = widgets.Page(
		text("Create a bucket and a bucket key at your storage provider. A restore needs the bucket key, and the recovery file, which comes next."),
		d.form.content, d.outcome,
		widgets.HBoxGrow(style.SmallGap, 1,
			widgets.NewButton("Test connection", d.startTest),
			widgets.ButtonRow(widgets.NewButton("Cancel", d.Close), widgets.PrimaryButton("Save", d.save)),
		),
	)
	if d.Open() {
		d.Show(d.page, d.form.url)
	}
}

func (d *bucketDialog) startTest() {
	d.test.Cancel()
	b, err := d.form.read()
	if err != nil {
		d.showError(err)
		return
	}

	d.showOutcome("Testing…", style.ColorMuted)
	d.test = new(shell.Job)
	d.test.Start(d.env, func(ctx context.Context) (func(), error) {
		notes, err := d.env.Owner.TestBucket(ctx, b)
		return func() { d.showOutcome("The connection works. "+strings.Join(notes, " "), theme.ColorNameForeground) }, err
	}, d.showError, func() {})
}

// save hides the buttons while it waits, because a change cannot be cancelled.
func (d *bucketDialog) save() {
	d.test.Cancel()
	b, err := d.form.read()
	if err != nil {
		d.showError(err)
		return
	}

	change := admin.OffsiteChange{Bucket: &b}
	if d.current.URL == "" {
		change.Every = new(format.Day)
	}

	d.Locked = true
	d.Show(text("Checking the bucket…"), nil)
	d.env.RunAsync(func(ctx context.Context) (func(), error) {
		state, err := loadKeyState(ctx, d.env)
		if err != nil {
			return nil, err
		}
		if state.recipient == "" {
			_, err := d.env.Owner.TestBucket(ctx, b)
			return func() { d.askKey(state, change) }, err
		}

		if err := saveBucket(ctx, d.env.Owner, change); err != nil {
			return nil, err
		}
		return func() { d.finish(state, b) }, nil
	}, d.showError)
}

// askKey continues with the recovery file. The plan is saved together with its key.
func (d *bucketDialog) askKey(state keyState, change admin.OffsiteChange) {
	d.key.state = state
	d.key.bucket = &change
	d.key.back = d.showError
	if d.key.saved.path != "" { // the relay then refused the plan
		d.key.apply(d.key.saved, d.showError)
		return
	}
	d.key.showStart()
}

// finish offers to update the recovery file, unless only the bucket's key has changed.
func (d *bucketDialog) finish(state keyState, b admin.Bucket) {
	d.env.Reload()
	if b.URL == d.current.URL && b.Endpoint == d.current.Endpoint && b.Region == d.current.Region {
		d.Close()
		return
	}

	d.key.state = state
	d.key.bucket = nil
	d.key.back = nil
	d.key.showStart()
}

func (d *bucketDialog) showError(err error) { d.showOutcome(format.Error(err), theme.ColorNameError) }

func (d *bucketDialog) showOutcome(text string, color fyne.ThemeColorName) {
	d.outcome.SetColored(format.ShortenMiddle(text, maxMessageLen), color)
	d.outcome.Hidden = text == ""
	d.Locked = false
	d.Show(d.page, d.form.url)
}

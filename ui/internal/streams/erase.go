package streams

import (
	"context"
	"errors"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"
	"github.com/dustin/go-humanize"

	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/widgets"
)

// EraseDialog shows what erasing a stream loses, and erases it. For a service, it shows the
// command.
type EraseDialog struct {
	Env    *shell.Env // must outlive the relay's [admin.Owner]
	Window fyne.Window
	Eraser admin.Eraser

	// OnStart is called before the relay stops, and OnFinish after every attempt.
	OnStart, OnFinish func()

	// Restarted returns the environment of the relay after OnFinish. If it is set, the result of an
	// erasure offers to release the name.
	Restarted func() *shell.Env
}

func text(s string) fyne.CanvasObject { return widgets.NewParagraph(s, theme.ColorNameForeground) }

// Open asks for confirmation to erase a stream of relay.
func (e EraseDialog) Open(relay admin.Reader, ref admin.StreamRef) {
	e.Env.RunAsync(func(ctx context.Context) (func(), error) {
		command, commandErr := e.Eraser.EraseCommand(ref)
		erasure, err := relay.PreviewErasure(ctx, ref)
		return func() { e.confirm(ref, erasure, command) }, errors.Join(commandErr, err)
	}, func(err error) { widgets.ShowError(e.Window, "Cannot erase the stream", err) })
}

func (e EraseDialog) confirm(ref admin.StreamRef, erasure admin.Erasure, command string) {
	title := "Erase “" + format.ShortenMiddle(format.FullName(ref), format.MaxTitleLen) + "”"
	d := widgets.NewPagedDialog(e.Window, title, dialogWidth, func() {})
	if !d.Open() {
		return
	}
	cancel := widgets.NewButton("Cancel", d.Close)

	if command != "" { // it lists the consequences itself
		d.Show(widgets.Page(
			text("The relay must be stopped to erase a stream. Run this in a terminal on the relay's computer (PowerShell on Windows). It shows what is lost and asks first."),
			widgets.CommandCard(command),
			widgets.ButtonRow(cancel, widgets.NewCopyButton("Copy command", func() string { return command }).Button),
		), cancel)
		return
	}

	erase := widgets.NewButton("Erase and restart", func() { e.erase(d, ref, erasure) })
	erase.Importance = widget.DangerImportance
	erase.Disable()
	name := widgets.NewEntry()
	name.SetPlaceHolder("Type the stream's name to confirm")
	name.OnChanged = widgets.GuardArg(func(typed string) {
		erase.Disable()
		typed = strings.TrimSpace(typed)
		if typed == ref.Name || typed == format.StreamName(ref) {
			erase.Enable()
		}
	})

	page := widgets.Page()
	for _, line := range erasure.Consequences(humanize.Bytes) {
		page.Add(text(line))
	}
	page.Add(name)
	page.Add(widgets.ButtonRow(cancel, erase))
	d.Show(page, name)
}

// erase waits for the outcome after Cancel, because the erasure may already be committed.
func (e EraseDialog) erase(d *widgets.PagedDialog, ref admin.StreamRef, erasure admin.Erasure) {
	finish := func(err error) {
		result := "The stream is erased. Its name stays blocked until you release it. The menu above the list of streams can do that later."
		if errors.Is(err, context.Canceled) {
			result = "Cancelled. Nothing was erased."
		} else if err != nil {
			result = format.Error(err)
		}

		e.OnFinish()
		release := widgets.NewButton("Release the name…", func() {
			d.Close()
			confirmRelease(e.Restarted(), e.Window, admin.ErasedStream{StreamRef: ref, StateRules: erasure.StateRules})
		})
		release.Hidden = err != nil || e.Restarted == nil
		closeButton := widgets.PrimaryButton("Close", d.Close)
		d.Show(widgets.Page(text(result), widgets.ButtonRow(release, closeButton)), closeButton)
	}

	e.OnStart()
	cancel := e.Env.RunCancellable(func(ctx context.Context) (func(), error) {
		return func() { finish(nil) }, e.Eraser.EraseStream(ctx, ref)
	}, finish)
	d.ShowCancellable(text("Erasing… Devices cannot sync until this is finished."), cancel)
}

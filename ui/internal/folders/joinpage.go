package folders

import (
	"context"
	"path"
	"slices"
	"strings"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin/computer"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// joinFunc joins one folder.
type joinFunc func(context.Context, computer.Chooser) error

// choiceError stops a join, so that the user can choose among its directories.
type choiceError struct{ listing computer.Listing }

func (e choiceError) Error() string {
	text, _ := describeRoom(e.listing.Due(nil), e.listing.Room)
	return text
}

// stopAlways is an [computer.Chooser] that returns a choiceError.
func stopAlways(l computer.Listing) ([]string, error) { return nil, choiceError{l} }

// stopIfTooLarge is like stopAlways, but accepts a folder that fits.
func stopIfTooLarge(l computer.Listing) ([]string, error) {
	if l.Due(nil) > l.Room {
		return stopAlways(l)
	}
	return nil, nil
}

// joinPage lets the user leave directories off, and then joins the folder.
type joinPage struct {
	env     *shell.Env
	dialog  *widgets.PagedDialog
	job     *shell.Job // which closing the dialog cancels
	listing computer.Listing
	join    joinFunc

	onBack, onJoined func()

	leaveOff []string // none is within another
	list     *directoryList
	status   *widgets.Paragraph
	start    *widgets.Button
	content  *fyne.Container
}

func (p *joinPage) show() {
	p.list = newDirectoryList(true, func(d computer.Directory) { p.setLeftOff(d.Path, true) }, func(d computer.Directory) { p.setLeftOff(d.Path, false) })
	p.status = widgets.NewParagraph("", style.ColorMuted)
	p.start = widgets.PrimaryButton("Join", p.submit)
	back := widgets.NewButton("Back", func() {
		p.job.Cancel()
		p.onBack()
	})

	intro := widgets.NewParagraph("A directory that you leave off is not downloaded. You can bring it back later.", style.ColorMuted)
	p.content = widgets.Page(intro, p.list.content, p.status, widgets.ButtonRow(back, p.start))
	p.update()
}

func (p *joinPage) setLeftOff(dir string, leftOff bool) {
	if p.job.Running() {
		return
	}

	p.leaveOff = slices.DeleteFunc(p.leaveOff, func(other string) bool { return strings.HasPrefix(other+"/", dir+"/") })
	if leftOff {
		p.leaveOff = append(p.leaveOff, dir)
	}
	p.update()
}

func (p *joinPage) update() {
	dirs := slices.Clone(p.listing.Directories)
	leftOff := make(map[string]bool)
	for i, d := range dirs {
		leftOff[d.Path] = d.LeftOff || leftOff[path.Dir(d.Path)] || slices.Contains(p.leaveOff, d.Path)
		dirs[i].LeftOff = leftOff[d.Path]
	}
	p.list.set(dirs)

	due := p.listing.Due(p.leaveOff)
	p.start.Text = "Join"
	if due > p.listing.Room {
		p.start.Text = "Join with what fits"
	}
	p.setStatus(describeRoom(due, p.listing.Room))
}

func (p *joinPage) setStatus(text string, color fyne.ThemeColorName) {
	p.status.SetColored(text, color)
	p.dialog.Show(p.content, p.list.rows)
}

func (p *joinPage) submit() {
	leaveOff := slices.Clone(p.leaveOff)
	p.start.Disable()
	p.setStatus("Joining…", style.ColorMuted)
	p.job.Start(p.env, func(ctx context.Context) (func(), error) {
		return p.onJoined, p.join(ctx, func(computer.Listing) ([]string, error) { return leaveOff, nil })
	}, func(err error) { p.setStatus(shortError(err), theme.ColorNameError) }, p.start.Enable)
}

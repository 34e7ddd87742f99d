package devices

import (
	"context"
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/admin"
	"hearth/relay/admin/problem"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// obstacleList shows why a device may fail to connect. It is hidden while it is empty.
type obstacleList struct {
	env     *shell.Env
	redraw  func() // called when a test has finished
	test    *shell.Job
	checks  []admin.Check
	shown   []problem.Obstacle
	content *fyne.Container
}

func newObstacleList(env *shell.Env, redraw func()) *obstacleList {
	return &obstacleList{env: env, redraw: redraw, content: widgets.VBox(style.SmallGap)}
}

// startTest runs the network test in the background.
func (l *obstacleList) startTest() {
	l.reset()
	l.test = l.env.StartJob(func(ctx context.Context) (func(), error) {
		checks, err := l.env.Owner.SelfTest(ctx)
		return func() {
			l.checks = checks
			l.redraw()
		}, err
	}, func(error) {}) // the code still works, and “Test the network” shows the error
}

// reset cancels the test and drops its results.
func (l *obstacleList) reset() {
	l.test.Cancel()
	l.checks = nil
}

func (l *obstacleList) show(status admin.Overview) {
	list := problem.Obstacles(status, l.checks)
	l.content.Hidden = len(list) == 0
	if slices.Equal(list, l.shown) { // keeps the user's selection
		return
	}

	l.shown = list
	l.content.RemoveAll()
	for _, o := range list {
		color := style.ColorMuted
		if o.Certain {
			color = theme.ColorNameWarning
		}
		text := widgets.NewParagraph(o.Text, color)
		if o.Command == "" {
			l.content.Add(text)
			continue
		}

		copyCommand := widgets.NewCopyButton("Copy command", func() string { return o.Command })
		l.content.Add(widgets.HBoxGrow(style.SmallGap, 0, text, copyCommand.Button))
		l.content.Add(widgets.CommandCard(o.Command))
	}
}

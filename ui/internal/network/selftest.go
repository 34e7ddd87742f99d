package network

import (
	"context"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/layout"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/internal/base/cause"
	"hearth/internal/base/wording"
	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// selfTest runs the network test on request and shows its results.
type selfTest struct {
	env          *shell.Env
	onResize     func()
	scrollToTest func()
	job          *shell.Job
	checks       []admin.Check // results of the last test
	finished     time.Time     // zero if no test has finished

	button  *widgets.Button
	message *widgets.Paragraph
	results *fyne.Container // the progress bar or the results
	content *fyne.Container
}

// buttonTextPadding aligns a line of text with a button's label.
const buttonTextPadding = 7

// selfTestIntro is shown before the first test.
const selfTestIntro = "Checks whether other devices can find and reach this relay. The test takes a few seconds and changes nothing."

func newSelfTest(env *shell.Env, onResize, scrollToTest func()) *selfTest {
	t := &selfTest{
		env:          env,
		onResize:     onResize,
		scrollToTest: scrollToTest,
		message:      widgets.NewParagraph(selfTestIntro, style.ColorMuted),
		results:      widgets.VBox(0),
	}
	t.button = widgets.NewButton("Test the network", t.start)
	t.content = widgets.VBox(0,
		widgets.Padded(container.NewBorder(nil, nil, nil,
			container.NewVBox(t.button),
			widgets.NewContainer(layout.NewCustomPaddedLayout(buttonTextPadding, buttonTextPadding, 0, style.Gap), t.message),
		), style.Gap, 10),
		t.results,
	)
	return t
}

func (t *selfTest) start() {
	if t.job.Running() {
		return
	}
	bar := widget.NewProgressBarInfinite() // not reused: it starts moving when first drawn
	release := t.env.KeepRendering()
	t.button.Disable()
	t.message.SetColored("Testing discovery and connections…", style.ColorMuted)
	t.setResults(widgets.NewContainer(layout.NewCustomPaddedLayout(0, 10, style.Gap, style.Gap),
		widgets.HBoxGrow(style.Gap, 0,
			widgets.NewContainer(widgets.FixedHeight(style.ProgressBarHeight), bar),
			widgets.NewButton("Cancel", t.abort),
		)))
	t.scrollToTest()

	t.job = new(shell.Job)
	t.job.Start(t.env, func(ctx context.Context) (func(), error) {
		checks, err := t.env.Owner.SelfTest(ctx)
		return func() { t.show(checks) }, err
	}, t.showError, func() {
		bar.Stop()
		release()
		t.button.Enable()
	})
}

func (t *selfTest) showError(err error) {
	t.checks, t.finished = nil, time.Time{}
	t.message.SetColored(wording.Sentence("cannot test the network: "+cause.Text(err)), theme.ColorNameError)
	t.setResults()
}

// abort cancels the test and restores the previous results.
func (t *selfTest) abort() {
	if !t.job.Cancel() {
		return
	}
	t.message.SetColored("Test cancelled.", style.ColorMuted)
	t.showChecks()
}

func (t *selfTest) show(checks []admin.Check) {
	t.checks, t.finished = checks, t.env.Now()
	t.refreshTimes()
	t.showChecks()
}

// refreshTimes updates the summary of the last test.
func (t *selfTest) refreshTimes() {
	if t.finished.IsZero() || t.job.Running() {
		return
	}
	failed, unknown := 0, 0
	for _, c := range t.checks {
		switch c.Outcome {
		case admin.OutcomeBad:
			failed++
		case admin.OutcomeUnknown:
			unknown++
		}
	}
	summary, color := "All checks passed.", theme.ColorNameSuccess
	switch {
	case failed == 0 && unknown > 0:
		summary, color = "No problems found, but some checks were inconclusive.", theme.ColorNameForeground
	case failed == 1:
		summary, color = "1 check failed.", theme.ColorNameForeground
	case failed > 1:
		summary, color = format.Number(uint64(failed))+" checks failed.", theme.ColorNameForeground
	}
	t.message.SetColored(summary+" Tested "+format.Ago(t.finished, t.env.Now())+".", color)
}

func (t *selfTest) showChecks() {
	var lines []fyne.CanvasObject
	for _, c := range t.checks {
		lines = append(lines, widget.NewSeparator(), checkLine(t.env, c))
	}
	t.setResults(lines...)
}

func (t *selfTest) setResults(lines ...fyne.CanvasObject) {
	t.results.Objects = lines
	t.onResize()
}

// checkLine shows a check's outcome, details and advice. "OK" is as old as the test, whose age the
// summary gives. The relay names the evidence in the detail.
func checkLine(env *shell.Env, c admin.Check) fyne.CanvasObject {
	outcome := widgets.NewLabel("OK", theme.ColorNameSuccess)
	switch c.Outcome {
	case admin.OutcomeBad:
		outcome = widgets.NewLabel("Failed", theme.ColorNameError)
	case admin.OutcomeUnknown:
		outcome = widgets.NewLabel("Unknown", style.ColorMuted)
	}
	outcome.Style.Bold = true
	title := widgets.NewParagraph("", theme.ColorNameForeground)
	title.Style.TextStyle.Bold = true
	title.Set(c.Title)
	text := widgets.VBox(3, title, widgets.NewParagraph(c.Detail, style.ColorMuted))
	if c.Advice != "" {
		text.Add(widgets.Unindented(selectable(c.Advice)))
	}
	if c.Command != "" {
		text.Add(widgets.NewParagraph("Run this in a terminal on "+env.RelayPlace()+":", theme.ColorNameForeground))
		text.Add(widgets.NewPanel(
			theme.ColorNameBackground,
			style.ColorNone, 6,
			widgets.Padded(commandSnippet(c.Command), style.SmallGap, 0),
		))
	}
	return widgets.Padded(container.NewBorder(nil, nil,
		container.NewVBox(widgets.FixedWidth(outcomeWidth, outcome)),
		nil, text,
	), style.Gap, 9)
}

// outcomeWidth fits the outcome labels and a gap, so that a label does not read as part of the title.
const outcomeWidth = 76

// commandSnippet shows a shell command with a copy button.
func commandSnippet(command string) fyne.CanvasObject {
	label := selectable(command)
	label.TextStyle.Monospace = true
	copyBtn := widgets.NewCopyButton("", func() string { return command })
	return container.NewBorder(nil, nil, nil, container.NewCenter(copyBtn.Button), widgets.Unindented(label))
}

// selectable returns wrapped text that the user can select.
func selectable(text string) *widget.Label {
	label := widget.NewLabel(text)
	label.Selectable = true
	label.Wrapping = fyne.TextWrapWord
	return label
}

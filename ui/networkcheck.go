package ui

import (
	"context"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/layout"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
)

// selfTest runs the network test on request and shows its results.
type selfTest struct {
	env          *env
	onResize     func()
	scrollToTest func()
	job          *job
	checks       []console.Check // results of the last test
	finished     time.Time       // zero if no test has finished

	button  *widget.Button
	message *paragraph
	results *fyne.Container // the progress bar or the results
	content *fyne.Container
}

// buttonTextPadding aligns a line of text with a button's label.
const buttonTextPadding = 7

// selfTestIntro is shown before the first test.
const selfTestIntro = "Checks whether other devices can find and reach this relay. The test takes a few seconds and changes nothing."

func newSelfTest(s *env, onResize, scrollToTest func()) *selfTest {
	t := &selfTest{env: s, onResize: onResize, scrollToTest: scrollToTest, message: newParagraph(selfTestIntro, colorMuted), results: vBox(0)}
	t.button = newButton("Test the network", t.start)
	t.content = vBox(0,
		padded(container.NewBorder(nil, nil, nil, container.NewVBox(t.button), newContainer(layout.NewCustomPaddedLayout(buttonTextPadding, buttonTextPadding, 0, gap), t.message)), gap, 10),
		t.results,
	)
	return t
}

func (t *selfTest) start() {
	if t.job.running() {
		return
	}
	bar := widget.NewProgressBarInfinite() // not reused: it starts moving when first drawn
	release := t.env.keepRendering()
	t.button.Disable()
	t.message.setColored("Testing discovery and connections…", colorMuted)
	t.setResults(newContainer(layout.NewCustomPaddedLayout(0, 10, gap, gap),
		hBoxGrow(gap, 0, newContainer(fixedHeight(progressBarHeight), bar), newButton("Cancel", t.abort))))
	t.scrollToTest()

	t.job = new(job)
	t.job.start(t.env, func(ctx context.Context) (func(), error) {
		checks, err := t.env.console.SelfTest(ctx)
		return func() { t.show(checks) }, err
	}, t.showError, func() {
		bar.Stop()
		release()
		t.button.Enable()
	})
}

func (t *selfTest) showError(err error) {
	t.checks, t.finished = nil, time.Time{}
	t.message.setColored(sentence("cannot test the network: "+err.Error()), theme.ColorNameError)
	t.setResults()
}

// progressBarHeight is the height of a slim progress bar.
const progressBarHeight = 6

// abort cancels the test and restores the previous results.
func (t *selfTest) abort() {
	if !t.job.cancel() {
		return
	}
	t.message.setColored("Test cancelled.", colorMuted)
	t.showChecks()
}

func (t *selfTest) show(checks []console.Check) {
	t.checks, t.finished = checks, t.env.now()
	t.refreshTimes()
	t.showChecks()
}

// refreshTimes updates the summary of the last test.
func (t *selfTest) refreshTimes() {
	if t.finished.IsZero() || t.job.running() {
		return
	}
	failed, unknown := 0, 0
	for _, c := range t.checks {
		switch c.Outcome {
		case console.OutcomeBad:
			failed++
		case console.OutcomeUnknown:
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
		summary, color = number(uint64(failed))+" checks failed.", theme.ColorNameForeground
	}
	t.message.setColored(summary+" Tested "+ago(t.finished, t.env.now())+".", color)
}

func (t *selfTest) showChecks() {
	var lines []fyne.CanvasObject
	for _, c := range t.checks {
		lines = append(lines, widget.NewSeparator(), checkLine(c))
	}
	t.setResults(lines...)
}

func (t *selfTest) setResults(lines ...fyne.CanvasObject) {
	t.results.Objects = lines
	t.onResize()
}

// checkLine shows a check's outcome, details and advice.
func checkLine(c console.Check) fyne.CanvasObject {
	outcome := newLabel("OK", theme.ColorNameSuccess)
	switch c.Outcome {
	case console.OutcomeBad:
		outcome = newLabel("Failed", theme.ColorNameError)
	case console.OutcomeUnknown:
		outcome = newLabel("Unknown", colorMuted)
	}
	outcome.style.Bold = true
	title := newParagraph("", theme.ColorNameForeground)
	title.style.TextStyle.Bold = true
	title.set(c.Title)
	text := vBox(3, title, newParagraph(c.Detail, colorMuted))
	if c.Todo != "" {
		text.Add(unindented(selectable(c.Todo)))
	}
	if c.Command != "" {
		text.Add(newParagraph("Run this in a terminal:", theme.ColorNameForeground))
		text.Add(newPanel(theme.ColorNameBackground, colorNone, 6, padded(commandSnippet(c.Command), smallGap, 0)))
	}
	return padded(container.NewBorder(nil, nil, container.NewVBox(fixedWidth(outcomeWidth, outcome)), nil, text), gap, 9)
}

// outcomeWidth fits the outcome labels.
const outcomeWidth = 64

// commandSnippet shows a shell command with a copy button.
func commandSnippet(command string) fyne.CanvasObject {
	label := selectable(command)
	label.TextStyle.Monospace = true
	copyBtn := newCopyButton("", func() string { return command })
	return container.NewBorder(nil, nil, nil, container.NewCenter(copyBtn.Button), unindented(label))
}

// selectable returns wrapped text that the user can select.
func selectable(text string) *widget.Label {
	label := widget.NewLabel(text)
	label.Selectable = true
	label.Wrapping = fyne.TextWrapWord
	return label
}

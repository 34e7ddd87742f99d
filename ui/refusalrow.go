package ui

import (
	"fmt"
	"strings"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/console"
)

// refusalRow shows one refusal.
type refusalRow struct {
	navigate                 func(link)
	refusal                  console.Refusal
	code, status, newMark    *label
	title, explanation, meta *paragraph
	fixButton                *widget.Button
	content                  fyne.CanvasObject
}

func newRefusalRow(navigate func(link)) *refusalRow {
	r := &refusalRow{
		navigate: navigate,
		code:     newLabel("", theme.ColorNamePrimary), status: caption(""), newMark: newLabel("", theme.ColorNameError),
		title: newParagraph("", theme.ColorNameForeground), explanation: newParagraph("", theme.ColorNameForeground), meta: newParagraph("", colorMuted),
	}
	r.code.sizeName, r.newMark.sizeName = theme.SizeNameCaptionText, theme.SizeNameCaptionText
	r.title.style.TextStyle.Bold = true
	r.fixButton = newButton("", func() {
		if _, to, ok := remedy(r.refusal); ok {
			r.navigate(to)
		}
	})
	label := vBox(5, container.NewHBox(chip(r.code, colorTint)), r.status, r.newMark)
	text := vBox(4, r.title, r.explanation, r.meta)
	r.content = padded(container.NewBorder(nil, nil,
		newContainer(topMargin(1), fixedWidth(150, label)), newContainer(leftMargin(gap), container.NewVBox(r.fixButton)),
		newContainer(maxWidth(readableWidth), text)), gap, 12)
	return r
}

func (r *refusalRow) set(refusal console.Refusal, isNew bool, now time.Time) {
	r.refusal = refusal
	e := console.Explain(refusal)
	r.code.set(refusal.Code)
	r.status.set(fmt.Sprintf("status %d", refusal.Status))
	r.newMark.set("")
	if isNew {
		r.newMark.set("● new")
	}
	r.title.set(e.Title)
	r.explanation.set(e.What + " " + e.Todo)
	button, _, ok := remedy(refusal)
	r.fixButton.SetText(button)
	r.fixButton.Hidden = !ok
	r.refreshTimes(now)
}

func (r *refusalRow) refreshTimes(now time.Time) { r.meta.set(requestSummary(r.refusal, now)) }

// requestSummary formats the client, action, time and count of a refusal.
func requestSummary(r console.Refusal, now time.Time) string {
	parts := []string{r.Client}
	if r.Key != "" {
		parts = append(parts, "key "+r.Key)
	}
	parts = append(parts, console.Doing(r), ago(r.Last, now))
	if r.Times > 1 {
		parts = append(parts, plural(r.Times, "time", "times"))
	}
	return strings.Join(parts, " · ")
}

// remedy returns a label and link if the window has a place to resolve the refusal.
func remedy(r console.Refusal) (button string, to link, ok bool) {
	switch r.Code {
	case "stream_replaced", "cursor_ahead", "cursor_diverged", "epoch_behind", "wrong_kind", "out_of_place":
		if r.Space != "" && r.Stream != "" {
			return "Open stream", link{to: toStream, stream: console.StreamRef{Space: r.Space, Name: r.Stream}}, true
		}
	case "internal":
		return "View log", link{to: toLog}, true
	case "storage_full":
		return "Open data folder", link{to: toFolder}, true
	}
	return "", link{}, false
}

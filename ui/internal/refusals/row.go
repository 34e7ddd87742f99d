package refusals

import (
	"fmt"
	"strings"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"

	"hearth/internal/base/cause"
	"hearth/internal/base/escape"
	"hearth/relay/admin"
	"hearth/relay/admin/refusal"
	"hearth/relay/protocol"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// adviceLabel sets the remedy apart from the cause.
const adviceLabel = "What to do: "

// refusalRow shows one refusal.
type refusalRow struct {
	navigate                   func(shell.Link)
	refusal                    admin.Refusal
	code, status, newMark      *widgets.Label
	title, cause, advice, meta *widgets.Paragraph
	chip                       *widgets.Panel
	fixButton                  *widgets.Button
	copyButton                 *widgets.CopyButton
	body                       fyne.CanvasObject
	content                    fyne.CanvasObject // body with the margins of a list
}

func newRefusalRow(env *shell.Env, navigate func(shell.Link)) *refusalRow {
	r := &refusalRow{
		navigate: navigate,
		code:     widgets.NewLabel("", theme.ColorNamePrimary),
		status:   widgets.Caption(""),
		newMark:  widgets.NewLabel("", theme.ColorNameError),
		title:    widgets.NewParagraph("", theme.ColorNameForeground),
		cause:    widgets.NewParagraph("", theme.ColorNameForeground),
		advice:   widgets.NewParagraph("", theme.ColorNameForeground),
		meta:     widgets.NewParagraph("", style.ColorMuted),
	}
	r.code.SizeName, r.newMark.SizeName = theme.SizeNameCaptionText, theme.SizeNameCaptionText
	r.chip = widgets.Chip(r.code, style.ColorTint)
	r.fixButton = widgets.NewButton("", func() {
		if _, to, ok := remedy(r.refusal); ok {
			r.navigate(to)
		}
	})
	r.copyButton = widgets.NewCopyButton("Copy", func() string { return plainText(r.refusal, env) })

	label := widgets.VBox(5, container.NewHBox(r.chip), r.status, r.newMark)
	text := widgets.VBox(4, r.title, r.cause, r.advice, r.meta)
	buttons := container.NewVBox(r.fixButton, r.copyButton.Button)
	r.body = container.NewBorder(nil, nil,
		widgets.NewContainer(widgets.TopMargin(1), widgets.FixedWidth(150, label)), widgets.NewContainer(widgets.LeftMargin(style.Gap), buttons),
		widgets.NewContainer(widgets.MaxWidth(style.ReadableWidth), text))
	r.content = widgets.Padded(r.body, style.Gap, 12)
	return r
}

func (r *refusalRow) set(shown admin.Refusal, isNew bool, env *shell.Env) {
	r.refusal = shown
	e := refusal.ExplainToOwner(shown)
	codeColor, chipColor, textColor := theme.ColorNamePrimary, style.ColorTint, theme.ColorNameForeground
	if e.Routine {
		codeColor, chipColor, textColor = style.ColorMuted, theme.ColorNameBackground, style.ColorMuted
	}

	r.code.SetColored(string(shown.Code), codeColor)
	r.chip.SetFill(chipColor)
	r.status.Set(fmt.Sprintf("status %d", shown.Status))
	r.status.Hidden = shown.Status == 0
	switch {
	case e.Routine:
		r.newMark.SetColored("routine", style.ColorMuted)
	case isNew:
		r.newMark.SetColored("• new", theme.ColorNameError)
	default:
		r.newMark.Set("")
	}
	r.title.Style.TextStyle.Bold = !e.Routine
	r.title.SetColored(e.Title, textColor)
	r.cause.SetColored(e.What, style.ColorMuted) // lets the title and the remedy stand out
	r.advice.SetColored(adviceLabel+e.Advice, textColor)
	button, _, ok := remedy(shown)
	r.fixButton.SetText(button)
	r.fixButton.Hidden = !ok || e.Routine || env.Owner == nil
	r.refreshTimes(env)
}

func (r *refusalRow) refreshTimes(env *shell.Env) { r.meta.Set(requestSummary(r.refusal, env)) }

// plainText returns the whole refusal for the clipboard. It escapes the control characters that a
// client has sent, because the text may be pasted into a terminal.
func plainText(r admin.Refusal, env *shell.Env) string {
	heading := r.Last.Local().Format(time.DateTime) + "  " + string(r.Code)
	if r.Status != 0 {
		heading += fmt.Sprintf(" (status %d)", r.Status)
	}

	e := refusal.ExplainToOwner(r)
	lines := []string{heading + "  " + e.Title, refusal.Details(r, env.Keys, env.RelayName, env.Now()), e.What, adviceLabel + e.Advice}
	if r.Message != "" && !e.HasMessage {
		lines = append(lines, "Message: "+refusal.Reason(r.Cause, r.Message))
	}
	if r.Key != "" {
		lines = append(lines, "Key ID: "+r.Key)
	}

	for i, line := range lines {
		lines[i] = escape.TerminalLine(line)
	}
	return strings.Join(lines, "\n")
}

// requestSummary formats the time and the details of a refusal.
func requestSummary(r admin.Refusal, env *shell.Env) string {
	return format.Ago(r.Last, env.Now()) + " · " + refusal.Details(r, env.Keys, env.RelayName, env.Now())
}

// remedy returns a label and link if the window has a place to resolve the refusal.
func remedy(r admin.Refusal) (button string, to shell.Link, ok bool) {
	switch r.Code {
	case protocol.StreamReplaced, protocol.CursorAhead, protocol.CursorDiverged, protocol.EpochBehind, protocol.WrongKind, protocol.OutOfPlace:
		if r.Space != "" && r.Stream != "" {
			to = shell.Link{To: shell.ToStream, Stream: admin.StreamRef{Space: r.Space, Name: r.Stream}}
			if r.Code != protocol.StreamReplaced { // that position belongs to another stream
				to.Position = r.Position
			}
			return "Open stream", to, true
		}
	case protocol.Unauthorized, cause.PairingUnfinished:
		return "View devices", shell.Link{To: shell.ToDevices}, true
	case protocol.Internal:
		return "View log", shell.Link{To: shell.ToLog}, true
	case protocol.StorageFull, protocol.QuotaExceeded:
		if r.Cause == cause.BucketFull {
			break
		}
		return "Open data folder", shell.Link{To: shell.ToFolder}, true
	}
	return "", shell.Link{}, false
}

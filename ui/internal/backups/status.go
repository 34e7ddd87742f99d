package backups

import (
	"context"
	"errors"
	"fmt"
	"path"
	"strings"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
	"github.com/dustin/go-humanize"

	"hearth/internal/base/cause"
	"hearth/internal/base/wording"
	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// Names of the two destinations.
const (
	homeName    = "At home"
	offsiteName = "Off-site"
)

// statusRow shows the times of one destination's backups, and the latest result or problem.
type statusRow struct {
	state   admin.Backups
	foreign bool // the destination needs a takeover, which the takeover card explains

	// The progress or result of a manual backup. It is shown until there is a newer backup.
	result       string
	resultColor  fyne.ThemeColorName
	resultTime   time.Time
	failureCause cause.Code

	times, message *widgets.Paragraph
	lines          *fyne.Container
	content        *fyne.Container
}

func newStatusRow(name string, buttons ...fyne.CanvasObject) *statusRow {
	const nameWidth = 64
	r := &statusRow{times: text(""), message: widgets.NewMessage(theme.ColorNameError)}
	r.lines = widgets.VBox(3, r.times, r.message)

	row := widgets.HBoxGrow(style.SmallGap, 1, widgets.FixedWidth(nameWidth, widgets.Bold(name)), r.lines, widgets.HBox(style.SmallGap, buttons...))
	r.content = widgets.Padded(row, style.Gap, 10)
	return r
}

func (r *statusRow) show(state admin.Backups, foreign bool) {
	moved := state.Folder != r.state.Folder && r.state.Folder != ""
	vanished := state.Last.Before(r.state.Last)
	if moved || vanished || state.Last.After(r.resultTime) || r.foreign && !foreign {
		r.result = ""
	}
	r.state = state
	r.foreign = foreign
}

func (r *statusRow) setResult(text string, color fyne.ThemeColorName) {
	r.result = text
	r.resultColor = color
	r.resultTime = r.state.Last
}

// setSaved reports a new backup. place is a sentence about its location.
func (r *statusRow) setSaved(b admin.Backup, place string) {
	r.setResult(describeSaved(b, place))
	r.resultTime = b.Made
}

// describeSaved says "verified" of a backup that the relay has just read back from its destination.
func describeSaved(b admin.Backup, place string) (string, fyne.ThemeColorName) {
	switch {
	case b.LostBlobs > 0 || len(b.Lacking) > 0:
		return "The backup is incomplete. " + place, theme.ColorNameWarning
	case b.Guest:
		return place + " It is not listed or counted, and a restore does not choose it. Take over, and back up again.", theme.ColorNameWarning
	case len(b.Findings) > 0:
		return "Backed up and verified. " + wording.Sentence(oneLine(b.Findings[0])), theme.ColorNameWarning
	}
	return "Backed up and verified. " + place, theme.ColorNameSuccess
}

func (r *statusRow) setFailure(err error) {
	if errors.Is(err, context.Canceled) {
		r.setResult("Backup cancelled. Earlier backups are unchanged.", style.ColorMuted)
		return
	}
	r.setResult("Backup failed. "+format.Error(err), theme.ColorNameError)
	r.failureCause = cause.Of(err)
}

// problem returns the text and the cause of the current failure, if there is one.
func (r *statusRow) problem() (string, cause.Code) {
	failed := r.result != "" && r.resultColor == theme.ColorNameError
	switch {
	case r.foreign && failed:
		return "Not backed up: this relay needs the takeover above first.", ""
	case failed:
		return r.result, r.failureCause
	case r.foreign:
		return "", ""
	case r.state.FailedCause == cause.CorruptDatabase:
		return "Backup failed. " + format.Failure(r.state.FailedCause, r.state.Failed), r.state.FailedCause
	default:
		return format.Failure(r.state.FailedCause, r.state.Failed), r.state.FailedCause
	}
}

// refresh shows one message: the progress of a manual backup, a problem, or the last result.
func (r *statusRow) refresh(manual bool) {
	message, color := r.result, r.resultColor
	if problem, _ := r.problem(); problem != "" && !manual {
		message, color = wording.Sentence(problem), theme.ColorNameError
	}
	message = format.ShortenMiddle(message, maxMessageLen)
	r.message.SetColored(message, color)
	r.message.SetOrHide(message)
}

// relayPath joins a folder of the relay and a name. The relay may run on another operating system.
func relayPath(folder, name string) string {
	if strings.HasPrefix(folder, "/") {
		return path.Join(folder, name)
	}
	return strings.TrimSuffix(folder, `\`) + `\` + name
}

// backupProgress formats the progress of a backup. The total counts each byte twice:
// once written, once verified.
func backupProgress(done, total uint64) string {
	if done < total/2 {
		return fmt.Sprintf("Writing… %s of %s", humanize.Bytes(done), humanize.Bytes(total/2))
	}
	return fmt.Sprintf("Verifying… %s of %s", humanize.Bytes(done-total/2), humanize.Bytes(total/2))
}

// backupTimes describes the last and the next backup.
func backupTimes(b admin.Backups, now time.Time) string {
	last := "Last backup: " + format.Ago(b.Last, now)
	switch {
	case b.Running:
		return last + ". A backup is running."
	case Paused(b):
		return last + ". Automatic backups are paused."
	case b.Next.IsZero():
		return last + ". Automatic backups are off."
	default:
		return last + ". " + NextBackup(b.Next, now) + "."
	}
}

// Paused reports whether a schedule waits for a takeover.
func Paused(b admin.Backups) bool { return b.Every > 0 && b.Next.IsZero() && b.Failed != "" }

// NextBackup describes the time of the next backup, with the date unless it is today.
func NextBackup(t, now time.Time) string {
	if !t.After(now) {
		return "Next: now"
	}

	t, now = t.Local(), now.Local()
	if t.YearDay() == now.YearDay() && t.Year() == now.Year() {
		return "Next: " + t.Format("15:04")
	}
	return "Next: " + format.DateTime(t)
}

func encryptionLabel(b admin.Backup) string {
	if b.Encrypted {
		return "encrypted"
	}
	return "not encrypted"
}

package shell

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"
	"github.com/dustin/go-humanize"

	"hearth/internal/base/wording"
	"hearth/relay/admin"
	"hearth/ui/internal/format"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// VerifyTask verifies the hash chain of one stream or of all streams.
type VerifyTask struct {
	*ProgressTask
	stream  admin.StreamRef    // zero for all streams
	Message *widgets.Paragraph // progress or result
}

// NewVerifyTask returns a task that verifies all streams until SetStream is called.
func NewVerifyTask(env *Env, label string, onResize func()) *VerifyTask {
	t := &VerifyTask{Message: widgets.NewMessage(theme.ColorNameForeground)}
	t.ProgressTask = NewProgressTask(env, label, t.verify)
	t.OnProgress, t.OnFailure, t.OnResize = t.showProgress, t.showFailure, onResize
	return t
}

func (t *VerifyTask) verify() {
	t.setMessage("Verifying…", style.ColorMuted)
	stream := t.stream
	t.ProgressTask.Start(func(ctx context.Context, progress func(done, total uint64)) (func(), error) {
		v, err := t.env.Owner.Verify(ctx, stream, progress)
		return func() {
			text, color := verifySummary(v, stream)
			t.setMessage(text+" Checked "+format.DateTime(t.env.Now())+".", color) // the message can stay for days
			t.env.Reload()
		}, err
	})
}

func (t *VerifyTask) showProgress(done, total uint64) {
	t.setMessage(fmt.Sprintf("Verifying… %s of %s", humanize.Bytes(done), humanize.Bytes(total)), style.ColorMuted)
}

func (t *VerifyTask) showFailure(err error) {
	if errors.Is(err, context.Canceled) {
		t.setMessage("Verification cancelled.", style.ColorMuted)
		return
	}
	t.setMessage(format.Error(fmt.Errorf("cannot verify: %w", err)), theme.ColorNameError)
}

// SetStream selects the stream to verify and cancels a running verification.
func (t *VerifyTask) SetStream(ref admin.StreamRef) {
	t.Cancel()
	t.stream = ref
	t.setMessage("", style.ColorMuted)
}

func (t *VerifyTask) setMessage(text string, color fyne.ThemeColorName) {
	t.Message.SetColored(text, color)
	if t.Message.SetOrHide(text) {
		t.OnResize()
	}
}

// verifySummary describes the result of a verification, which has just read the entries and their hash chains.
func verifySummary(v admin.Verification, stream admin.StreamRef) (text string, color fyne.ThemeColorName) {
	one := stream != (admin.StreamRef{})
	switch {
	case v.Sound() && one:
		return fmt.Sprintf("Verified %s. No errors found.", format.Plural(v.Entries, "entry", "entries")), theme.ColorNameSuccess
	case v.Sound():
		return fmt.Sprintf("Verified %s in %s%s. No errors found.", format.Plural(v.Entries, "entry", "entries"),
			format.Plural(v.Streams, "stream", "streams"), elapsedSuffix(v.Took)), theme.ColorNameSuccess
	case one && len(v.Damaged) > 0:
		return "The verification found corrupt data at position " + format.Number(v.Damaged[0].Position) + ".", theme.ColorNameForeground
	}
	var parts []string
	if n := len(v.Damaged); n > 0 {
		parts = append(parts, format.Plural(
			n,
			"stream is corrupt and marked in the stream list.",
			"streams are corrupt and marked in the stream list.",
		))
	}

	// The log has the faults of the database, and the status bar has its Repair button.
	blobFaults := slices.Clone(v.BlobFaults)
	if v.OutageFault != "" {
		blobFaults = append(blobFaults, v.OutageFault)
	}
	databaseFault := len(v.Faults) > len(blobFaults)
	if databaseFault && len(v.Damaged) == 0 {
		parts = append(parts, "The database is corrupt.")
	}
	for _, f := range blobFaults {
		parts = append(parts, wording.Sentence(f))
	}

	advice := "Nothing was changed."
	if len(v.Damaged) == 0 && !databaseFault {
		advice += " Choose Repair on Overview to take sound copies from the backups."
	}
	return strings.Join(append(parts, advice), " "), theme.ColorNameError
}

// elapsedSuffix formats a duration for the summary. It is empty below one second.
func elapsedSuffix(d time.Duration) string {
	if d < time.Second {
		return ""
	}
	return " (" + d.Round(time.Second).String() + ")"
}

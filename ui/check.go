package ui

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/relay/console"
)

// verifyTask verifies the hash chain of one stream or of all streams.
type verifyTask struct {
	*progressTask
	stream   console.StreamRef // zero for all streams
	message  *paragraph        // progress or result
	onResize func()
}

func newVerifyTask(s *env, label string, onResize func()) *verifyTask {
	c := &verifyTask{message: newParagraph("", theme.ColorNameForeground), onResize: onResize}
	c.progressTask = newProgressTask(s, label, c.start)
	c.progressTask.onProgress, c.progressTask.onFailure, c.progressTask.onResize = c.showProgress, c.showFailure, onResize
	c.message.Hide()
	return c
}

func (c *verifyTask) start() {
	c.setMessage("Verifying…", colorMuted)
	stream := c.stream
	c.progressTask.start(func(ctx context.Context, progress func(done, total uint64)) (func(), error) {
		v, err := c.env.console.Verify(ctx, stream, progress)
		return func() {
			c.setMessage(verifySummary(v, stream))
			c.env.reload()
		}, err
	})
}

func (c *verifyTask) showProgress(done, total uint64) {
	c.setMessage(fmt.Sprintf("Verifying… %s of %s", byteSize(done), byteSize(total)), colorMuted)
}

func (c *verifyTask) showFailure(err error) {
	if errors.Is(err, context.Canceled) {
		c.setMessage("Verification cancelled.", colorMuted)
		return
	}
	c.setMessage(sentence("cannot verify: "+err.Error()), theme.ColorNameError)
}

// setStream selects the stream to verify and cancels a running verification.
func (c *verifyTask) setStream(ref console.StreamRef) {
	c.abort()
	c.stream = ref
	c.setMessage("", colorMuted)
}

func (c *verifyTask) setMessage(text string, color fyne.ThemeColorName) {
	c.message.setColored(text, color)
	if c.message.Visible() != (text != "") {
		c.message.Hidden = text == ""
		c.onResize()
	}
}

// verifySummary describes the result of a verification.
func verifySummary(v console.Verification, stream console.StreamRef) (text string, color fyne.ThemeColorName) {
	one := stream != (console.StreamRef{})
	switch {
	case v.Sound() && one:
		return fmt.Sprintf("Verified %s. No errors found.", plural(v.Entries, "entry", "entries")), theme.ColorNameSuccess
	case v.Sound():
		return fmt.Sprintf("Verified %s in %s%s. No errors found.", plural(v.Entries, "entry", "entries"),
			plural(v.Streams, "stream", "streams"), elapsedSuffix(v.Took)), theme.ColorNameSuccess
	case one && len(v.Damaged) > 0:
		return fmt.Sprintf("Corrupt at position %s: %s.", number(v.Damaged[0].Position), v.Damaged[0].Reason), theme.ColorNameError
	}
	var parts []string
	if n := len(v.Damaged); n > 0 {
		parts = append(parts, plural(n, "stream is corrupt and marked in the stream list.", "streams are corrupt and marked in the stream list."))
	}
	for _, f := range v.Faults {
		parts = append(parts, sentence(f))
	}
	return strings.Join(append(parts, "Nothing was changed. Copy the data folder, then restore a backup."), " "), theme.ColorNameError
}

// elapsedSuffix formats a duration for the summary. It is empty below one second.
func elapsedSuffix(d time.Duration) string {
	if d < time.Second {
		return ""
	}
	return " (" + d.Round(time.Second).String() + ")"
}

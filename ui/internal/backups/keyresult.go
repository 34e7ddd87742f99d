package backups

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"fyne.io/fyne/v2/theme"

	"hearth/internal/base/wording"
	"hearth/relay/admin/computer"
	"hearth/relay/backup/recovery"
	"hearth/ui/internal/format"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// keyResult describes a recovery file that is in use.
type keyResult struct {
	keyChoice
	keyState

	cover        bool // the user has agreed to cover this computer's folders
	placeWarning string

	fileErr, recordErr, wrapErr error
}

// adoptKey updates the comments of a file whose key the relay uses, and covers this computer's
// folders if cover is set. A failure of one step does not prevent the other.
func adoptKey(ctx context.Context, env *shell.Env, c keyChoice, cover bool) (r keyResult, err error) {
	r = keyResult{keyChoice: c, cover: cover}
	if r.keyState, err = loadKeyState(ctx, env); err != nil {
		return r, err
	}

	if c.path != "" {
		r.updateFile()
		r.recordErr = r.recordCopy(ctx, env)
	}

	if env.Folders != nil && cover {
		coverage, err := env.Folders.UseRecoveryKey(ctx, c.publicKey)
		if err == nil {
			r.coverage = coverage
		}
		r.wrapErr = err
	}

	if !cover && len(r.uncovered) > 0 {
		_ = env.Owner.DeclineRecovery(ctx, r.uncovered) // or Overview asks again
	}
	return r, nil
}

func (r *keyResult) updateFile() {
	r.fileErr = nil
	if _, err := recovery.Update(r.path, r.places); err != nil {
		r.fileErr = fmt.Errorf("cannot update the file, so save a copy: %w", err)
	}

	r.placeWarning = recovery.Exposure(r.path)
	if r.placeWarning == "" && recovery.OnThisComputer(r.path) {
		r.placeWarning = "The file is on this computer. Without a copy elsewhere, you lose the file in a disk failure, fire or theft."
	}
}

// copyTo saves the file once more, and returns the result for the copy.
func (r keyResult) copyTo(path string) (keyResult, error) {
	file, err := recovery.Read(r.path)
	if err != nil {
		return r, fmt.Errorf("cannot read the recovery file, so choose it again under Backups, or create a new one: %w", err)
	}
	if !file.Has(r.publicKey) {
		return r, fmt.Errorf("%s no longer has key %s: choose the right file under Backups, or create a new one", r.path, recovery.KeyID(r.publicKey))
	}
	if err := file.Create(path); err != nil {
		return r, err
	}

	r.path = path
	r.updateFile()
	return r, nil
}

// fileNote says where the file is, and which places it names.
func (r keyResult) fileNote() string {
	note := "Restoring needs the recovery file of key " + recovery.KeyID(r.publicKey) + "."
	if r.path != "" {
		note = "The recovery file is " + format.ShortenMiddle(r.path, format.MaxNotificationLen) + "."
	}

	places := format.ShortenMiddle(r.places.Describe(), format.MaxNotificationLen)
	switch {
	case places == "":
		return note
	case r.path == "" || r.fileErr != nil:
		return note + " Note with it where the backups are: " + places + "."
	}
	return note + " It names " + places + "."
}

// coverageNote names the folders that the file opens, and those whose passphrase is still needed.
// The evidence is the entries for its key that the relay has just listed. Only a check opens them.
func (r keyResult) coverageNote() string {
	covered := func(f computer.FolderCoverage) bool { return f.State == computer.Covered }
	uncovered := func(f computer.FolderCoverage) bool { return !covered(f) }

	var sentences []string
	if names := folderNames(r.coverage, covered); len(names) > 0 {
		sentences = append(sentences, "It opens "+folderList(names)+" without a passphrase.")
	}

	if i := slices.IndexFunc(r.coverage.Folders, uncovered); i >= 0 {
		sentences = append(sentences, "A restore still needs the passphrase of "+folderList(folderNames(r.coverage, uncovered))+".")
		if r.cover && r.wrapErr == nil {
			sentences = append(sentences, wording.Sentence(format.ShortenMiddle(r.coverage.Folders[i].Reason, format.MaxNotificationLen)))
		}
	}

	if len(r.elsewhere) > 0 {
		sentences = append(sentences, "It does not open "+folderList(r.elsewhere)+": keep the passphrase, or choose this file on the computer that has the folder.")
	}
	return strings.Join(sentences, " ")
}

// showResult shows the last page.
func (d *keyDialog) showResult(r keyResult) {
	title := "The recovery file is in use."
	if d.env.Owner != nil && r.publicKey != d.state.recipient {
		title = "New backups are encrypted."
	}

	advice := "Keep a copy away from home. Copies that you made earlier do not change."
	if r.publicKey == d.saved.publicKey {
		advice = "Keep a copy away from home."
	}
	if r.places.Bucket != "" {
		advice += " The bucket key is not in the file, so also keep the bucket key or your login at the provider."
	}

	coverage := text(strings.TrimSpace(r.coverageNote() + " Existing backups do not get a new recovery key or a newly covered folder, so back up now."))
	warning := widgets.NewMessage(theme.ColorNameWarning)
	warning.SetOrHide(r.placeWarning)
	if r.onlyCopy != nil {
		warning.SetOrHide(strings.TrimSpace(r.placeWarning + " Overview reminds you until you save or confirm a copy away from the relay."))
	}

	saveCopy := widgets.NewButton("Save a copy…", func() { d.saveCopy(r, d.showResult, func() { d.showResult(r) }) })
	saveCopy.Hidden = r.path == ""
	done := widgets.PrimaryButton("Done", d.Close)
	d.show(done, widgets.Bold(title), text(r.fileNote()), coverage, errorText(errors.Join(r.fileErr, r.recordErr, r.wrapErr)), warning, text(advice),
		widgets.HBoxGrow(style.SmallGap, 1, saveCopy, widgets.ButtonRow(done)))
}

// saveCopy asks where to copy the file of r. After a failure, back shows the current page again.
func (d *keyDialog) saveCopy(r keyResult, onSaved func(keyResult), back func()) {
	d.askNewPath(r.publicKey, func(path string) {
		d.wait()
		d.env.RunAsync(func(ctx context.Context) (func(), error) {
			copied, err := r.copyTo(path)
			if err != nil {
				return nil, err
			}

			copied.recordErr = copied.recordCopy(ctx, d.env)
			return func() {
				d.env.Reload()
				onSaved(copied)
			}, nil
		}, func(err error) {
			back()
			widgets.ShowError(d.window, "Cannot save the copy", err)
		})
	})
}

package folders

import (
	"context"
	"slices"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/theme"

	"hearth/internal/base/wording"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/ui/internal/backups"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// coverageInterval limits the queries for coverage, which cost a few requests for each folder.
const coverageInterval = 15 * time.Second

// coverageNotice names this computer's folders that the relay's recovery file does not cover.
type coverageNotice struct {
	screen    *Screen
	job       *shell.Job
	asked     time.Time
	choosing  bool // the recovery dialog may still be open
	uncovered []uncoveredFolder

	title, about *widgets.Paragraph
	content      *fyne.Container
}

type uncoveredFolder struct {
	computer.FolderCoverage
	onRelay *admin.UncoveredFolder // nil unless this computer may decline for the relay
}

// newCoverageNotice returns a hidden notice.
func newCoverageNotice(v *Screen) *coverageNotice {
	n := &coverageNotice{screen: v, title: widgets.NewParagraph("", theme.ColorNameForeground), about: widgets.SmallPrint("")}
	buttons := widgets.HBoxLeft(widgets.NewButton("Use the recovery file…", n.choose), widgets.NewButton("Rely on passphrases…", n.confirmDecline))
	n.content = widgets.VBox(0, widgets.Card(widgets.Padded(widgets.VBox(style.SmallGap, widgets.VBox(3, n.title, n.about), buttons), style.Gap, 12)))
	n.content.Hidden = true
	return n
}

// update asks for the coverage in the background if the last answer is old.
func (n *coverageNotice) update(folders []computer.Folder) {
	v := n.screen
	if len(folders) == 0 {
		n.show(nil)
		return
	}

	if n.choosing && v.window.Canvas().Overlays().Top() == nil {
		n.choosing = false
		n.job.Cancel()
		n.asked = time.Time{}
	}
	if n.job.Running() || v.env.Now().Sub(n.asked).Abs() < coverageInterval || !v.env.Connected() {
		return
	}

	n.asked = v.env.Now()
	n.job = new(shell.Job)
	n.job.Start(v.env, func(ctx context.Context) (func(), error) {
		list, err := loadUncovered(ctx, v.env.Folders, v.env.Owner)
		return func() { n.show(list) }, err
	}, func(error) {}, func() {}) // the cards report a relay that does not answer
}

// loadUncovered returns the folders that stay uncovered until the user acts. owner may be nil.
func loadUncovered(ctx context.Context, manager computer.Folders, owner admin.Owner) (list []uncoveredFolder, err error) {
	c, err := manager.Coverage(ctx)
	if err != nil {
		return nil, err
	}
	for _, f := range c.Folders {
		if f.State == computer.CoverageUnchosen || f.State == computer.CoverageLost || f.State == computer.CoverageRefused {
			list = append(list, uncoveredFolder{FolderCoverage: f})
		}
	}
	if len(list) == 0 || owner == nil {
		return list, nil
	}

	p, err := owner.Protection(ctx, admin.ProtectionQuery{})
	if err != nil {
		return list, nil //nolint:nilerr // this computer's part of the list is still right
	}
	for i, f := range list {
		if j := slices.IndexFunc(p.Uncovered, func(u admin.UncoveredFolder) bool { return u.Name == f.Stream }); j >= 0 {
			list[i].onRelay = &p.Uncovered[j]
		}
	}

	// The owner has declined the others on the relay.
	return slices.DeleteFunc(list, func(f uncoveredFolder) bool { return f.onRelay == nil && f.State != computer.CoverageLost }), nil
}

func (n *coverageNotice) show(list []uncoveredFolder) {
	v := n.screen
	synced := v.env.Folders.List()
	n.uncovered = slices.DeleteFunc(list, func(u uncoveredFolder) bool {
		listed := slices.ContainsFunc(synced, func(f computer.Folder) bool { return f.Dir == u.Dir })
		return !listed || slices.Contains(v.env.State.RecoveryDeclined, u.Dir)
	})

	changed := setVisible(n.content, len(n.uncovered) > 0)
	if len(n.uncovered) > 0 {
		changed = true
		about := "If you forget the passphrase, no backup can bring the files back. " +
			"With the recovery file or its public key, this computer lets that file open its folders."
		if first := n.uncovered[0]; first.State != computer.CoverageUnchosen {
			about = wording.Sentence(printable(first.Reason))
		}
		n.title.Set("The recovery file does not cover " + n.names() + ".")
		n.about.Set(about)
	}
	if changed {
		v.content.Refresh()
	}
}

func (n *coverageNotice) names() string {
	return wording.ListFunc(n.uncovered, firstRows, func(f uncoveredFolder) string { return quotedName(computer.Folder{Dir: f.Dir}) })
}

func (n *coverageNotice) choose() {
	n.choosing = true
	backups.OpenRecoveryDialog(n.screen.env, n.screen.window)
}

// confirmDecline hides the notice for the folders that it names now. An administrator also
// declines for the relay's Overview.
func (n *coverageNotice) confirmDecline() {
	v := n.screen
	declined := slices.Clone(n.uncovered)
	text := "Hearth stops asking about " + n.names() + ". Write each passphrase down, and keep it away from home: " +
		"without it, the backups of that folder are useless. To change your mind, choose More > Use the recovery file."

	shell.Confirm(v.window, "Rely on passphrases?", text, "Do not ask again", func() {
		var onRelay []admin.UncoveredFolder
		for _, f := range declined {
			v.env.State.RecoveryDeclined = append(v.env.State.RecoveryDeclined, f.Dir)
			if f.onRelay != nil {
				onRelay = append(onRelay, *f.onRelay)
			}
		}
		n.show(n.uncovered)

		const failure = "Cannot save your answer"
		v.env.SaveState(func(err error) { widgets.ShowError(v.window, failure, err) })
		if len(onRelay) > 0 {
			v.run(failure, func(ctx context.Context) error { return v.env.Owner.DeclineRecovery(ctx, onRelay) })
		}
	})
}

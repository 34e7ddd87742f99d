// Package folders implements the Folders screen, which manages this computer's synced
// folders. It needs no [admin.Owner], so it works on every linked computer.
package folders

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/internal/base/cause"
	"hearth/internal/data/foldername"
	"hearth/relay/admin"
	"hearth/relay/admin/computer"
	"hearth/ui/internal/shell"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// Screen shows a card for each folder.
type Screen struct {
	env    *shell.Env
	window fyne.Window

	cards     []*card
	coverage  *coverageNotice
	joinable  []computer.RelayFolder
	dismissed time.Time // when the notice of a restored relay was last dismissed

	add                          *widgets.Button
	traffic                      *widgets.Label
	list, onRelay, empty, invite *fyne.Container
	loading                      *fyne.Container
	content                      fyne.CanvasObject // the cards
	history                      *historyPage      // nil while the cards are shown
	slot                         *fyne.Container
}

// New returns the screen for env.Folders.
func New(env *shell.Env, w fyne.Window) *Screen {
	v := &Screen{env: env, window: w, list: widgets.VBox(style.SmallGap), onRelay: widgets.VBox(style.SmallGap)}
	v.add = widgets.PrimaryButton("Add folder…", v.openAddDialog)
	v.coverage = newCoverageNotice(v)
	v.onRelay.Hide()
	v.empty = widgets.VBox(0, widgets.Card(widgets.EmptyState(theme.FolderIcon(), "No synced folders yet",
		"Add a folder here and join it on your other computers to keep its files equal, encrypted and with their earlier versions.",
		widgets.NewButton("Add folder…", v.openAddDialog),
	)))
	v.invite = widgets.VBox(0, widgets.Card(widgets.Padded(widgets.Notice("Sync with another computer", theme.ColorNameForeground,
		"Add it as a device. It can then join your folders.", widgets.PrimaryButton("Add device…", func() { env.AddDevice() })), style.Gap, 12)))

	v.traffic = mutedLine("")
	actions := widgets.HBoxGrow(style.SmallGap, 0, v.traffic,
		widgets.NewButton(trafficTitle+"…", v.openTrafficDialog), widgets.NewButton("Join by name…", v.askName))
	v.loading = widgets.Loading("folders")
	v.loading.Hide()
	v.content = widgets.Scrolled(widgets.VBox(style.Gap, v.loading, v.empty, v.list, v.coverage.content, v.invite, v.onRelay, actions))
	v.slot = container.NewStack(v.content)
	return v
}

// MainAction implements shell.MainActioner.
func (v *Screen) MainAction() fyne.CanvasObject { return v.add }

// Title implements shell.Screen.
func (v *Screen) Title() string { return "Folders" }

// Content implements shell.Screen.
func (v *Screen) Content() fyne.CanvasObject { return v.slot }

// NeedsPolling implements shell.Screen.
func (v *Screen) NeedsPolling() bool { return false }

// Load implements shell.Screen.
func (v *Screen) Load(context.Context) (func(), error) { return v.Update, nil }

// RefreshTimes implements shell.Screen.
func (v *Screen) RefreshTimes() { v.Update() }

// AwaitsList reports whether a linked relay's list of folders is on its way.
func AwaitsList(env *shell.Env) bool {
	if env.Link == nil || env.Folders == nil || env.Folders.JoinableKnown() {
		return false
	}
	status := env.Link.State().Status
	return status == computer.LinkConnected || status == computer.LinkConnecting
}

// current returns a new snapshot of f, or f if it has been removed. It does not block.
func (v *Screen) current(f computer.Folder) computer.Folder {
	for _, listed := range v.env.Folders.List() {
		if listed.Dir == f.Dir {
			return listed
		}
	}
	return f
}

// Update shows the current state of the folders.
func (v *Screen) Update() {
	folders := v.env.Folders.List()
	n := len(folders)
	changed := n != len(v.cards)
	for len(v.cards) < n {
		c := newCard(v)
		v.cards = append(v.cards, c)
		v.list.Add(c.content)
	}
	v.cards = v.cards[:n]
	v.list.Objects = v.list.Objects[:n]
	v.list.Hidden = n == 0
	for i, c := range v.cards {
		changed = c.set(folders[i], v.env.Now()) || changed
	}

	if list := joinable(v.env.Folders); !slices.Equal(list, v.joinable) {
		v.listJoinable(list)
		changed = true
	}
	text := describeTraffic(v.env.Folders.Traffic())
	changed = changed || text != v.traffic.Text
	v.traffic.Set(text)
	none := n+len(v.joinable) == 0
	loading := none && AwaitsList(v.env)
	changed = setVisible(v.loading, loading) || changed
	changed = setVisible(v.empty, none && !loading) || changed
	changed = setVisible(v.invite, n > 0 && v.env.AddDevice != nil && v.env.Connected() && !v.hasOtherDevice()) || changed
	if changed {
		v.add.Importance = widget.HighImportance
		if n == 0 && len(v.joinable) > 0 {
			v.add.Importance = widget.MediumImportance
		}
		v.add.Refresh()
		v.content.Refresh()
	}

	v.coverage.update(folders)
	if v.history != nil {
		v.history.update()
	}
}

func (v *Screen) listJoinable(list []computer.RelayFolder) {
	v.joinable = list
	v.onRelay.Hidden = len(list) == 0
	v.onRelay.Objects = []fyne.CanvasObject{widgets.Bold("On the relay")}
	if len(v.cards) == 0 {
		v.onRelay.Add(widgets.NewParagraph("To get a folder's files, you need its passphrase or the recovery file.", style.ColorMuted))
	}
	for _, f := range list {
		name := widgets.Bold(printable(f.Name))
		name.Truncate = true
		row := widgets.HBoxGrow(style.SmallGap, 0, widgets.VBox(2, name, mutedLine(describeUnjoined(f))),
			widgets.NewButton("Join…", func() { v.openJoinDialog(f, f.Dir) }))
		v.onRelay.Objects = append(v.onRelay.Objects, folderCard(theme.NewDisabledResource(theme.FolderIcon()), row))
	}
}

func (v *Screen) hasOtherDevice() bool {
	return slices.ContainsFunc(v.env.Keys, func(k admin.Key) bool {
		own := v.env.Link != nil && k.ID == v.env.Link.DeviceStatus().KeyID
		return k.Active(v.env.Now()) && !own
	})
}

// ShowHistory opens the history of the folder that a stream holds. If this computer does not sync
// the folder, the cards stay, which offer to join it.
func (v *Screen) ShowHistory(stream string) {
	for _, f := range v.env.Folders.List() {
		if foldername.Base(f.Stream) == foldername.Base(stream) {
			v.openHistory(f)
			return
		}
	}
}

// CloseHistory returns from a folder's history to the cards.
func (v *Screen) CloseHistory() {
	if v.history != nil {
		v.history = nil
		v.window.Canvas().Unfocus()
		v.slot.Objects = v.slot.Objects[:1]
		v.content.Show()
	}
}

// run does work in the background, and shows its error under a title.
func (v *Screen) run(title string, work func(context.Context) error) {
	v.env.RunAsync(func(ctx context.Context) (func(), error) { return v.Update, work(ctx) },
		func(err error) { widgets.ShowError(v.window, title, err) })
}

func (v *Screen) resume(f computer.Folder, o computer.FolderResume) {
	v.run("Cannot resume syncing", func(context.Context) error { return v.env.Folders.Resume(f.Dir, o) })
}

func (v *Screen) pause(f computer.Folder) {
	v.run("Cannot pause syncing", func(context.Context) error { return v.env.Folders.Pause(f.Dir) })
}

func (v *Screen) askPassphrase(f computer.Folder) {
	d := widgets.NewPagedDialog(v.window, "Enter the passphrase of "+quotedName(f), 440, func() {})
	if !d.Open() {
		return
	}
	var passphrase *widgets.Entry
	submit := func() {
		d.Close()
		v.resume(f, computer.FolderResume{Passphrase: passphrase.Text})
	}
	passphrase = newEntry(true, submit)
	d.Show(widgets.Page(
		widgets.Field("Passphrase", passphrase),
		widgets.SmallPrint("If you have forgotten it, remove the folder here, which keeps its files, and join it again with the recovery file."),
		widgets.ButtonRow(widgets.NewButton("Cancel", d.Close), widgets.PrimaryButton("Unlock", submit)),
	), passphrase)
}

func (v *Screen) confirmRelay(f computer.Folder) {
	v.withLacking(f, func(lacking, _ string) {
		text := quotedName(f) + " is uploaded to this relay, encrypted, and stops syncing with the previous one. Its history stays there."
		if lacking != "" {
			text += "\n\n" + lacking + " These files are not uploaded, so the previous relay may have the only copy."
		}

		shell.Confirm(v.window, "Sync with this relay?", text, "Upload folder", func() {
			v.resume(f, computer.FolderResume{AcceptRelay: true})
		})
	})
}

func (v *Screen) confirmUploadPurged(f computer.Folder) {
	paths := purgedPaths(f)
	text := "Deleted on another computer or removed from the relay for good, but still on this computer: " + listPaths(paths) + "."
	shell.Confirm(v.window, "Upload removed files again, to all computers?", text, "Upload again", func() {
		v.run("Cannot upload the files", func(context.Context) error { return v.env.Folders.UploadPurged(f.Dir, paths) })
	})
}

func (v *Screen) confirmRemove(f computer.Folder) {
	v.withLacking(f, func(lacking, rescue string) {
		text := "This computer stops syncing " + quotedName(f) + ". The files on this computer and the folder on the relay are kept. " +
			"This computer deletes its key for the folder. To join again, you need the passphrase, or a recovery file that covers it. " +
			"Files that you edit before you join again become conflict copies. To stop temporarily, choose Pause."
		if lacking != "" {
			advice := cmp.Or(rescue, "To keep them here, bring them back first.")
			text = lacking + " The relay may have the only copy of these files. " + advice + "\n\n" + text
		}

		shell.Confirm(v.window, "Remove this folder?", text, "Stop syncing", func() {
			v.run("Cannot remove the folder", func(ctx context.Context) error { return v.env.Folders.Remove(ctx, f.Dir) })
		})
	})
}

// withLacking calls show with sentences about the files of f that this computer lacks, or with "".
// If the folder cannot be read, rescue says how to get its files from the relay.
func (v *Screen) withLacking(f computer.Folder, show func(lacking, rescue string)) {
	v.env.RunAsync(func(context.Context) (func(), error) {
		listing, err := v.env.Folders.Directories(f.Dir)
		return func() { show(describeLacking(listing.Lacking, listing.Due(nil)), "") }, err
	}, func(err error) {
		known := describeLacking(v.current(f).LeftOff, 0)
		show(strings.TrimSpace(known+" Hearth cannot check whether this computer has the folder's files."), cause.Hint(err))
	})
}

func describeLacking(leftOff []string, due int64) string {
	const maxDirs = 20 // a few lines

	var sentences []string
	if len(leftOff) > 0 {
		sentences = append(sentences, "Left off this computer: "+listSome(leftOff, maxDirs)+".")
	}
	if due > 0 {
		sentences = append(sentences, "Not downloaded, or deleted since the last sync: "+size(due)+".")
	}
	return strings.Join(sentences, " ")
}

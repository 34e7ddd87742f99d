package shell

import (
	"slices"

	"fyne.io/fyne/v2"
	"fyne.io/fyne/v2/container"
	"fyne.io/fyne/v2/theme"
	"fyne.io/fyne/v2/widget"

	"hearth/relay/admin"
	"hearth/relay/protocol"
	"hearth/ui/internal/style"
	"hearth/ui/internal/widgets"
)

// Issue is a condition that needs the user's attention.
type Issue struct {
	Code     admin.ProblemCode // of its problem; empty for other issues
	Severity Severity
	Title    string // one sentence
	Advice   string // the cause and what to do
	Button   string // label of the link; empty for none
	Link     Link

	OtherButton string // optional
	OtherLink   Link
}

// Counts reports whether the header, the badge of Overview and the tray count the issue.
func (m Issue) Counts() bool { return m.Severity != Alert && m.Severity != Expected }

// Row shows the issue with its icon and buttons.
func (m Issue) Row(follow func(Link)) fyne.CanvasObject {
	color, icon := theme.ColorNameError, fyne.Resource(theme.NewErrorThemedResource(theme.ErrorIcon()))
	switch m.Severity {
	case Alert:
		color, icon = theme.ColorNamePrimary, theme.NewPrimaryThemedResource(style.BellIcon)
	case Warning, Notice:
		color, icon = theme.ColorNameForeground, theme.NewWarningThemedResource(theme.WarningIcon())
	case Expected:
		color, icon = theme.ColorNameForeground, theme.NewColoredResource(theme.InfoIcon(), style.ColorMuted)
	case Critical, Reminder:
	}

	other := widgets.NewButton(m.OtherButton, func() { follow(m.OtherLink) })
	other.Hidden = m.OtherButton == ""
	button := widgets.NewButton(m.Button, func() { follow(m.Link) })
	button.Hidden = m.Button == ""
	left := widgets.HBox(0, widget.NewIcon(icon))
	return container.NewBorder(nil, nil, left, nil, widgets.NewContainer(widgets.LeftMargin(style.SmallGap), widgets.Notice(m.Title, color, m.Advice, other, button)))
}

// Screen returns the link to the screen that shows the issue. Unlike m.Link, it changes nothing.
func (m Issue) Screen() Link {
	switch m.Link.To {
	case ToStream, ToStreams, ToRefusals, ToHooks, ToUnfinishedRuns, ToDeadLetters, ToHeldRuns,
		ToDevices, ToPhones, ToNetwork, ToSettings, ToBackups, SetUpBackups, ToSyncedFolders:
		if m.Button != "" {
			return m.Link
		}
	}
	return Link{To: ToOverview}
}

// Severity ranks issues.
type Severity int

// Severities, highest first.
const (
	Critical Severity = iota // needs action now
	Alert                    // news from one of the user's rules, such as a doorbell
	Warning                  // needs attention
	Reminder                 // a risky setting that the user chose
	Notice                   // a harmless limit that the user may have chosen
	Expected                 // needs no attention, so only Overview lists it
)

// Link points to the place where an issue can be fixed.
type Link struct {
	To       Destination
	Stream   admin.StreamRef  // for ToStream and ToFolderHistory; optional for ToLastingRefusals
	Key      string           // ID, for ToLastingRefusals; empty for all
	Codes    []protocol.Code  // of refusals, for ToLastingRefusals; nil for all, including those of clients without a key
	Position uint64           // for ToStream; 0 for the head
	Rule     admin.RuleRef    // for ToRule
	Alerts   []admin.AlertRef // for DismissAlerts
	Tab      string           // title, for ToSettings; empty for the first
	Folder   string           // for UndoMassChange and DismissMassChanges
	Change   int              // for UndoMassChange
}

// Selects reports whether a link to lasting refusals includes f.
func (l Link) Selects(f admin.Fetch) bool {
	if f.Refusal == nil || l.Key != "" && f.KeyID != l.Key {
		return false
	}
	return l.Codes == nil || f.KeyID != "" && slices.Contains(l.Codes, f.Refusal.Code)
}

// Destination is a place in the window.
type Destination int

// Destinations of a Link.
const (
	ToStream Destination = iota
	ToOverview
	ToAppGuide // opens the browser
	ToStreams
	ToRefusals
	ToHooks
	ToUnfinishedRuns
	ToDeadLetters
	ToHeldRuns
	ToRule
	ToDevices
	ToPhones // Devices, also on a computer that is no administrator
	ToNetwork
	ToSettings
	ToFolder
	ToLog
	DismissAlerts // acts without leaving the screen
	ToBackups
	ToSyncedFolders
	ToFolderHistory // Folders, if this computer does not sync the folder
	UndoMassChange  // opens a dialog
	DismissMassChanges
	RepairBlobs       // opens a dialog
	RepairDatabase    // opens a dialog
	RepairIdentity    // opens a dialog
	DeclineRecovery   // opens a dialog
	CopyRecoveryFile  // opens a dialog
	SetUpBackups      // opens a dialog
	AcceptSameDisk    // acts without leaving the screen
	AcceptIdentity    // opens a dialog
	EndHold           // opens a dialog
	AddFolder         // opens a dialog
	ToLastingRefusals // opens a dialog
)

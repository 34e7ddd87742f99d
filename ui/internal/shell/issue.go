package shell

import "hearth/relay/console"

// Issue is a condition that needs the user's attention.
type Issue struct {
	Severity Severity
	Title    string // one sentence
	Advice   string // the cause and what to do
	Button   string // label of the link
	Link     Link
}

// Severity ranks issues.
type Severity int

// Severities, highest first.
const (
	Critical Severity = iota // needs action now
	Warning                  // needs attention
	Reminder                 // a risky setting that the user chose
)

// Link points to the place where an issue can be fixed.
type Link struct {
	To     Destination
	Stream console.StreamRef // for ToStream
	Rule   console.RuleRef   // for DismissAlerts; zero for all
	Tab    string            // title, for ToSettings; empty for the first
}

// Destination is a place in the window.
type Destination int

// Destinations of a Link.
const (
	ToStream Destination = iota
	ToStreams
	ToRefusals
	ToDeadLetters
	ToHeldRuns
	ToDevices
	ToNetwork
	ToSettings
	ToFolder
	ToLog
	DismissAlerts // acts without leaving the screen
	ToBackups
	ToSyncedFolders
)

package admin

import (
	"strings"

	"hearth/internal/base/cause"
)

// Problem is a condition that the owner should know of. Package problem declares the codes and
// creates the values. The texts are untrusted.
type Problem struct {
	Code     ProblemCode `json:"code"`
	Severity Severity    `json:"severity"`
	Title    string      `json:"title"`          // one sentence
	Advice   string      `json:"advice"`         // the cause and the cure
	Hint     string      `json:"hint,omitempty"` // names the commands for which the window has a button

	Cause  cause.Code `json:"cause,omitempty"` // of the failure that Advice describes, if it has a code
	Stream StreamRef  `json:"stream,omitzero"` // set if it concerns one stream

	// MassChangeID identifies a mass change. It stays the same while a mass change grows.
	MassChangeID string `json:"id,omitempty"`

	IsSummary    bool `json:"is_summary,omitempty"`    // only the relay's computer has the details
	IsProtection bool `json:"is_protection,omitempty"` // Title repeats [Protection.Summary]
}

// String returns all texts of p.
func (p Problem) String() string { return strings.TrimSpace(p.Title + " " + p.Advice + " " + p.Hint) }

// ProblemCode identifies a kind of [Problem]. Scripts read it, so its value never changes.
type ProblemCode string

// CodeCopiedFolder is the only notice that scripts expect among the warnings of [OverviewJSON].
const CodeCopiedFolder ProblemCode = "copied_folder"

// Severity says how soon the owner must act.
type Severity string

// Severities, highest first.
const (
	SeverityCritical Severity = "critical"
	SeverityWarning  Severity = "warning"
	SeverityNotice   Severity = "notice" // the owner may have chosen it
)

// OverviewJSON is an [Overview] with the two lists in which scripts read its problems.
type OverviewJSON struct {
	Overview
	Warnings []WarningJSON `json:"warnings,omitempty"`
	Notices  []WarningJSON `json:"notices,omitempty"`
}

// WarningJSON is the part of a [Problem] that [OverviewJSON] lists.
type WarningJSON struct {
	Code   ProblemCode `json:"code"`
	Title  string      `json:"title"`
	Advice string      `json:"advice"`
}

// JSON returns o as scripts read it.
func (o Overview) JSON() OverviewJSON {
	j := OverviewJSON{Overview: o}
	for _, p := range o.Problems {
		w := WarningJSON{Code: p.Code, Title: p.Title, Advice: p.Advice}
		if p.Severity == SeverityNotice && p.Code != CodeCopiedFolder {
			j.Notices = append(j.Notices, w)
		} else {
			j.Warnings = append(j.Warnings, w)
		}
	}
	return j
}

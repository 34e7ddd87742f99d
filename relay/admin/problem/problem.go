// Package problem decides what the owner is told. [Catalog] declares each kind of problem,
// [Facts.Problems] finds those of a relay, and [OfFolder] and [OfPhones] those of a computer.
// The window, the commands, the log, the metrics and the channels only render the same [admin.Problem].
//
// Problems that only the relay can observe arrive in [admin.Overview.Problems]. The relay gets only
// summaries of the problems of its computer's folders and phones. The window adds the refused
// devices, and hides [NoBackup] until [TrialEnd].
package problem

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"hearth/internal/base/escape"
	"hearth/relay/admin"
)

// New returns a problem. The title and the advice default to the summary and the advice of its kind.
func New(code admin.ProblemCode, title, advice string) admin.Problem {
	k := KindOf(code)
	return admin.Problem{Code: code, Severity: k.Severity, Title: cmp.Or(title, k.Summary), Advice: cmp.Or(advice, k.Advice)}
}

// Summary returns a problem of the relay's computer without its details.
func Summary(code admin.ProblemCode) admin.Problem {
	advice := "For details, open Hearth or run hearth status on the relay's computer, as the user who syncs the folders."
	if code == FolderStopped {
		advice += " If that shows no problem, a sync has stopped reporting. Restart it, or run hearth status --dismiss-stopped with the relay's --data."
	}

	p := New(code, "", advice)
	p.IsSummary = true
	return p
}

// List is a list of problems.
type List []admin.Problem

// add appends a [New] problem. The result is valid until the next call.
func (l *List) add(code admin.ProblemCode, title, advice string) *admin.Problem {
	*l = append(*l, New(code, title, advice))
	return &(*l)[len(*l)-1]
}

// Has reports whether l has a problem with any of the codes.
func (l List) Has(codes ...admin.ProblemCode) bool {
	return slices.ContainsFunc(l, func(p admin.Problem) bool { return slices.Contains(codes, p.Code) })
}

// With returns the problems of both lists in display order.
func (l List) With(more List) List {
	l = slices.Concat(l, more)
	slices.SortStableFunc(l, func(a, b admin.Problem) int { return rank(a.Code) - rank(b.Code) })
	return l
}

// WithDetails is like With on the relay's computer, whose own problems replace their summaries in l.
func (l List) WithDetails(own List) List {
	l = slices.DeleteFunc(slices.Clone(l), func(p admin.Problem) bool { return own.Has(p.Code) })
	return l.With(own)
}

// Summaries returns one problem for each code in l. They name nothing.
func (l List) Summaries() (summaries List) {
	for _, p := range l {
		if !summaries.Has(p.Code) {
			summaries = append(summaries, Summary(p.Code))
		}
	}
	return summaries
}

// Report returns what any device may read of l. Its Problems are never nil.
func (l List) Report() admin.DeviceStatus {
	s := admin.DeviceStatus{Problems: []string{}}
	for _, p := range l.Summaries() {
		if KindOf(p.Code).On(Devices) {
			s.Problems = append(s.Problems, p.Title)
			s.Codes = append(s.Codes, p.Code)
		}
	}
	return s
}

// OfReport converts a [List.Report].
func OfReport(s admin.DeviceStatus, connected bool) (l List) {
	advice := "Ask an administrator to check the relay."
	if !connected {
		advice = "The relay reported this before it went out of reach."
	}
	for i, title := range s.Problems {
		code := other
		if i < len(s.Codes) {
			code = KindOf(s.Codes[i]).Code
		}
		l.add(code, title, advice)
	}
	return l
}

// Print writes one row of a table for each problem.
func (l List) Print(table io.Writer) {
	for _, p := range l {
		fmt.Fprintf(table, "%s\t%s\n", p.Severity, escape.TerminalLine(p.String()))
	}
}

// Check returns an error that lists the codes of the problems that need the owner, if any.
func (l List) Check() error {
	var codes []string
	for _, p := range l.Summaries() {
		if p.Severity != admin.SeverityNotice {
			codes = append(codes, string(p.Code))
		}
	}
	if len(codes) == 0 {
		return nil
	}
	return fmt.Errorf("needs attention: %s", strings.Join(codes, ", "))
}

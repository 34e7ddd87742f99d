package automation

import (
	"strings"

	"hearth/relay/store"
)

// The error of a webhook or a program names its host or program. It also quotes a redirect,
// an error page or standard error, which often repeat the URL or the arguments. It is
// therefore hidden like the parameters.

// Failure reasons.
const (
	ReasonUnanswered = "unanswered"  // a request got no response, and must not be repeated
	ReasonStepOutput = "step_output" // an expression that reads a step failed; its error can quote a response

	// ReasonResponses marks a successful run whose output holds [Responses]. No client sees this reason.
	ReasonResponses = "responses"
)

// errorSummaries maps the failure reasons of webhooks and programs to the texts that replace
// their errors. It omits the reasons that hold an HTTP status. An error with any other reason,
// such as "timeout", must not quote a parameter.
var errorSummaries = map[string]string{
	"address_refused": "the server's address is not allowed",
	"unreachable":     "the server was unreachable",
	ReasonUnanswered:  "the request may have been carried out, so it was not sent again",
	ReasonStepOutput:  "an expression that reads an earlier step failed",
	"not_allowed":     "the program is not allowed",
	"not_started":     "the program did not start",
	"exit":            "the program failed",
}

// detailsHidden ends the summary of a hidden error.
const detailsHidden = "; only the relay's owner sees the details"

// HideError returns the text of a failure for events and for callers other than the owner.
// It is a summary if reason is that of a webhook or a program, and otherwise text.
func HideError(text, reason string) string {
	if status, ok := strings.CutPrefix(reason, "http_"); ok {
		return "the server returned status " + status + detailsHidden
	}
	if summary, ok := errorSummaries[reason]; ok {
		return summary + detailsHidden
	}
	return text
}

// showError returns the text of a failure as c may see it.
func (c Caller) showError(text, reason string) string {
	if text == "" || c.managesRules() {
		return text
	}
	return HideError(text, reason)
}

// showRunError returns the last error of a run as c may see it. Skipping or cancelling a run
// replaces its reason, so the error could then be that of any action.
func (c Caller) showRunError(run store.RuleRun) string {
	retriedAfterEnd := run.Requeued && run.Reason == ""
	reasonLost := run.Status == store.Skipped || run.Status == store.Cancelled || retriedAfterEnd
	if reasonLost && run.Error != "" && !c.managesRules() {
		return "an attempt failed" + detailsHidden
	}
	return c.showError(run.Error, run.Reason)
}

package refusal

import (
	"cmp"
	"fmt"
	"math/big"
	"slices"
	"strconv"
	"strings"

	"github.com/dustin/go-humanize"

	"hearth/internal/base/cause"
	"hearth/internal/base/wording"
	"hearth/internal/data/foldername"
	"hearth/relay/admin"
	"hearth/relay/protocol"
)

// Explanation describes a refusal or cursor check for the user, in complete sentences.
type Explanation struct {
	Title  string // what happened
	What   string // the cause
	Advice string // what to do, if anything

	Routine    bool // the refusal is part of normal operation and needs no person
	HasMessage bool // What quotes the refusal's message
}

// A template explains the refusals with a code. See expand for the placeholders.
//
// The relay merges the refusals that have the same explanation, apart from their numbers. So a cause
// needs {reason} if the messages of its code differ.
type template struct {
	code               protocol.Code            // empty matches all codes
	when               func(admin.Refusal) bool // nil matches all refusals with the code
	title, cause, hint string
	routine            bool
}

// templates lists all templates. The first that matches is used.
var templates = slices.Concat(pathTemplates, requestTemplates, accessTemplates, connectionTemplates)

// Explain explains a refusal. An unknown code gets a generic explanation that
// quotes the refusal's message.
func Explain(r admin.Refusal) Explanation {
	if cause, ok := folderCauses[r.Code]; ok && r.Folder {
		return Explanation{Title: "Routine sync of the folder “" + foldername.Readable(r.Stream) + "”.", What: cause, Advice: hintNone, Routine: true}
	}

	e := explainCode(r)
	switch {
	case r.Folder && e.Routine:
		e.Title = "The folder “" + foldername.Readable(r.Stream) + "” will try again."
	case r.Folder:
		e.Title = "The folder “" + foldername.Readable(r.Stream) + "” could not sync."
	case r.Hook != "":
		e.Title = "The hook “" + r.Hook + "” refused a request."
		e.Routine = false // a sender may not retry
		if isDropout(r) {
			e.Advice = "Check the sender's network. Unless the sender has tried again, its event is missing."
		} else if hint, ok := hookHints[r.Code]; ok {
			e.What = expand("Nothing was published.{reason}", r)
			e.HasMessage = true
			e.Advice = hint
		}
	}
	return e
}

// isDropout reports whether a request's body was cut off or has stalled. Neither protocol has a code
// for that, so each sends its code for an invalid request.
func isDropout(r admin.Refusal) bool {
	invalid := r.Code == protocol.BadRequest || r.Code == codeValidationFailed
	return invalid && cause.OfMessage(r.Message) == cause.Dropout
}

// knowsStream reports whether the request for a missing stream has named its identity, as a cursor and a
// blob's path do. A write without an identity would have created the stream.
func knowsStream(r admin.Refusal) bool {
	hasCursor := r.HasCursor || r.Position > 0
	return hasCursor || r.Action == admin.ActionWrite || strings.HasPrefix(r.Path, "/blobs/")
}

func explainCode(r admin.Refusal) Explanation {
	for _, e := range templates {
		codeMatches := e.code == "" || e.code == r.Code
		if codeMatches && (e.when == nil || e.when(r)) {
			hint := strings.ReplaceAll(e.hint, "{release}", cause.ReleaseCommand(r.Space, cmp.Or(r.Stream, "STREAM")))
			quotes := strings.Contains(e.cause, "{reason}") || strings.Contains(e.cause, "{latest}")
			return Explanation{Title: expand(e.title, r), What: expand(e.cause, r), Advice: hint, Routine: e.routine, HasMessage: quotes}
		}
	}
	return Explanation{
		Title:  "A request was refused.",
		What:   expand("This version of Hearth does not recognize the code {code}.{reason}", r),
		Advice: hintUnknown, HasMessage: true,
	}
}

// expand fills in a template's placeholders. It makes a single pass, so
// placeholders in client-supplied text are not expanded.
func expand(template string, r admin.Refusal) string {
	stream := "its data"
	if r.Stream != "" {
		stream = "“" + foldername.Readable(r.Stream) + "”"
	}
	var reason, latest, limit, quota, batch string
	if r.Message != "" {
		text := wording.WithPeriod(r.Message)
		reason = " Reason: " + text
		latest = " Latest reason: " + text
	}
	if r.Limit > 0 {
		limit, quota = " of "+humanize.IBytes(r.Limit), " of "+humanize.Bytes(r.Limit)
	}
	if r.BatchEpoch > 0 {
		batch = " in epoch " + strconv.FormatUint(uint64(r.BatchEpoch), 10)
	}
	return strings.NewReplacer(
		"{action}", Doing(r),
		"{batch}", batch,
		"{code}", cmp.Or(string(r.Code), "(none)"),
		"{epoch}", strconv.FormatUint(uint64(r.Epoch), 10),
		"{head}", formatNumber(r.Head),
		"{latest}", latest,
		"{limit}", limit,
		"{position}", formatNumber(r.Position),
		"{quota}", quota,
		"{reason}", reason,
		"{space}", r.Space,
		"{stream}", stream,
	).Replace(template)
}

// Doing describes the refused request as a verb phrase, such as "write to notes".
func Doing(r admin.Refusal) string {
	name := cmp.Or(foldername.Readable(r.Stream), "a stream")
	switch r.Action {
	case admin.ActionWrite:
		return "write to " + name
	case admin.ActionRead:
		if r.Position > 0 {
			return fmt.Sprintf("read %s after %s", name, formatNumber(r.Position))
		}
		return "read " + name
	case admin.ActionWait:
		return "wait for " + name
	case admin.ActionFollow:
		return "follow " + name
	default:
		return "use the relay"
	}
}

// formatNumber adds thousands separators. A client's position may not fit in an int64.
func formatNumber(n uint64) string { return humanize.BigComma(new(big.Int).SetUint64(n)) }

package console

import (
	"cmp"
	"fmt"
	"math/big"
	"strconv"
	"strings"

	"github.com/dustin/go-humanize"
)

// Explanation describes a refusal or cursor check for the user, in complete sentences.
type Explanation struct {
	Title string // what happened
	What  string // the cause
	Todo  string // what to do, if anything
}

// Hints shared by several explanations.
const (
	hintReplaced = "If you recreated the stream on purpose, reset the app's sync. Otherwise find the relay or backup that has the original stream."
	hintAhead    = "Restore a newer backup if you have one. Otherwise the app decides what to resend."
	hintDiverged = "Make the app read the stream again from the start. Data that only its device has is still on that device."
	hintCopy     = "Stop any app that writes to the stream, then start the copy again. It resumes where it stopped."
	hintUnknown  = "Update Hearth for an explanation."
)

// hookHints replaces the explanations that would mention keys or apps, by refusal code.
var hookHints = map[string]string{
	"https_required":     "Give the sender an https:// URL, or replace the hook with one that allows plain HTTP.",
	"method_not_allowed": "Set the sender to POST, PUT or GET.",
	"not_found":          "Check the URL in the sender's settings.",
	"rate_limited":       "Slow the sender down, or replace the hook with one that has a higher limit.",
	"too_large":          "Turn off attachments in the sender's settings.",
	"validation_failed":  "Check the body and content type in the sender's settings.",
}

// explanations holds the templates for each refusal code. The first matching row
// is used. See expand for the placeholders.
var explanations = []struct {
	code               string
	when               func(Refusal) bool // nil matches all refusals with the code
	title, cause, hint string
}{
	{
		code:  "bad_request",
		title: "An app sent a malformed request.",
		cause: "The request did not follow the protocol. Nothing was stored.{reason}",
		hint:  "Update the app. If it is up to date, report this to its developer.",
	},
	{
		code:  "stream_not_found",
		when:  func(r Refusal) bool { return r.Action == ActionWrite },
		title: "An app tried to append to {stream}, which does not exist.",
		cause: "The app has used this stream before, here or on another relay. Creating it again would hide that its data is missing.",
		hint:  "If the data was moved or restored, bring back the correct copy. If you removed it on purpose, reset the app's sync.",
	},
	{
		code:  "stream_not_found",
		title: "An app asked for {stream}, which does not exist.",
		cause: "A stream is created by its first write, and nothing has been written to this one.",
		hint:  "No action needed if a device is about to create it. Otherwise check the stream name in the app.",
	},
	{
		code:  "blob_not_found",
		title: "An app asked for stored content that {stream} does not have.",
		cause: "A clean-up has deleted or moved it, or it is missing from the relay's disk.",
		hint:  "No action needed after a clean-up. Otherwise verify the relay's data.",
	},
	{
		code:  "bad_range",
		title: "An app asked for an invalid part of the stored content of {stream}.",
		cause: "The app's request is wrong, or the content was cut short on the relay's disk.{reason}",
		hint:  "Verify the relay's data. If it is intact, report this to the app's developer.",
	},
	{
		code:  "not_found",
		when:  func(r Refusal) bool { return r.Stream != "" },
		title: "An app asked for something that is not in {stream}.",
		cause: "The requested item does not exist.{reason}",
		hint:  "No action needed if it was removed on purpose. Otherwise check the app's settings.",
	},
	{
		code:  "not_found",
		title: "A client requested an unknown URL.",
		cause: "This version of Hearth does not serve that path. The client may be a browser, or an app made for a newer relay.",
		hint:  "No action needed. If an app fails, check its address.",
	},
	{
		code:  "validation_failed",
		title: "An app sent invalid data.",
		cause: "Nothing was stored.{reason}",
		hint:  "Update the app. If you wrote it, see the error response for details.",
	},
	{
		code:  "invalid_state",
		title: "A request conflicts with the relay's current state.",
		cause: "The request is valid, but cannot be applied now.{reason}",
		hint:  "Check the app's settings, and whether it uses another app's stream.",
	},
	{
		code:  "depth_exceeded",
		title: "Automations triggered each other in a loop.",
		cause: "Each published an event that triggered the next, so the relay stopped the chain.",
		hint:  "Find the rules that match their own events and narrow their filters.",
	},
	{
		code:  "unsupported_protocol",
		title: "An app uses an unsupported protocol.",
		cause: "This relay does not support the requested protocol or version.",
		hint:  "Update the app or Hearth.",
	},
	{
		code:  "method_not_allowed",
		title: "An app used the wrong HTTP method.",
		cause: "The URL exists, but does not support that method.",
		hint:  "Update the app.",
	},
	{
		code:  "stream_replaced",
		title: "An app asked for {stream}, which was replaced.",
		cause: "The stream was recreated under the same name since the app last synced. The refusal keeps the app from mixing the two.",
		hint:  hintReplaced,
	},
	{
		code:  "cursor_ahead",
		title: "An app is ahead of {stream}.",
		cause: "The app has read up to position {position}, but the stream ends at {head}. This happens after the relay is restored from an older backup. Nothing was silently skipped.",
		hint:  hintAhead,
	},
	{
		code:  "cursor_diverged",
		title: "An app's copy of {stream} has diverged.",
		cause: "The app and the relay have different entries at position {position}. This happens when new entries are written after a restore.",
		hint:  hintDiverged,
	},
	{
		code:  "epoch_behind",
		title: "An app is out of date.",
		cause: "Newer apps have upgraded {stream} to format {epoch}. This app writes an older format, which they could misread.",
		hint:  "Update the app on that device. Its unsent changes stay on the device until then.",
	},
	{
		code:  "too_large",
		title: "A request was too large.",
		cause: "It exceeded the size limit{limit}. Nothing was stored.",
		hint:  "Most apps retry with smaller requests. If this one keeps failing, update it.",
	},
	{
		code:  "unsupported_media_type",
		title: "A client sent an unsupported format.",
		cause: "The relay does not accept the request's content type.",
		hint:  "If this is your app, check that it supports this kind of relay.",
	},
	{
		code:  "internal",
		title: "The relay had an internal error.",
		cause: "The app is not at fault. Previously acknowledged data is safe.",
		hint:  "Check the relay's log. The usual cause is a full or failing disk.",
	},
	{
		code:  "host_refused",
		title: "A request used an unknown host name.",
		cause: "The relay accepts only known host names, so that websites cannot reach it through your browser.",
		hint:  "If the name is yours, add it to “hosts” in settings.json in the data folder and restart Hearth. Otherwise no action is needed.",
	},
	{
		code:  "origin_refused",
		title: "A website tried to use this relay through a browser.",
		cause: "Requests from other websites are blocked. The page received no data.",
		hint:  "If the page is yours, add its origin to “allowed_origins” in settings.json in the data folder and restart Hearth. Otherwise no action is needed.",
	},
	{
		code:  "forbidden",
		when:  func(r Refusal) bool { return strings.Contains(r.Message, `" was erased`) }, // see store.ErasedError
		title: "A client tried to write to {stream}, which was erased.",
		cause: "The name is blocked, so that apps do not upload their data again.",
		hint:  "Remove the folder or stream from that app, or release the name with “hearth erase --release”.",
	},
	{
		code:  "forbidden",
		when:  func(r Refusal) bool { return r.Key == "" },
		title: "A client was denied access.",
		cause: "It tried to {action}.{reason}",
		hint:  "If the client is yours, fix the cause given in the reason. Otherwise no action is needed.",
	},
	{
		code:  "forbidden",
		title: "A device lacks permission.",
		cause: "Its key does not allow it to {action}.{reason}",
		hint:  "To allow this, give the device a key with more permissions. Otherwise no action is needed.",
	},
	{
		code:  "https_required",
		title: "A request used an unencrypted connection.",
		cause: "This relay requires HTTPS from other computers.",
		hint:  "Use the relay's https address in the app.",
	},
	{
		code:  "unauthorized",
		when:  func(r Refusal) bool { return r.Key != "" },
		title: "A device's key was refused.",
		cause: "It tried to {action}.{reason}",
		hint:  "If the device should have access, add it again. Otherwise no action is needed.",
	},
	{
		code:  "unauthorized",
		title: "An unknown device was refused.",
		cause: "It tried to {action} without a valid key.",
		hint:  "If the device is yours, add it on the Devices screen. Otherwise no action is needed.",
	},
	{
		code:  "wrong_kind",
		title: "An app tried to write the wrong kind of data to {stream}.",
		cause: "A stream holds either opaque entries or events. Its first write decides which.",
		hint:  "Give the app a different stream name.",
	},
	{
		code:  "out_of_place",
		when:  func(r Refusal) bool { return r.Head > 0 },
		title: "A copy of {stream} arrived out of order.",
		cause: "The stream ends at position {head}, and the batch does not start right after it.",
		hint:  hintCopy,
	},
	{
		code:  "out_of_place",
		title: "A copy of {stream} arrived out of order.",
		cause: "The batch does not start at the end of the stream.",
		hint:  hintCopy,
	},
	{
		code:  "rate_limited",
		title: "A device is sending too many requests.",
		cause: "It was asked to retry later. Other devices are not affected.",
		hint:  "No action needed after a short burst. If it continues, check the apps on that device.",
	},
	{
		code:  "busy",
		title: "The relay was busy.",
		cause: "Too many large requests arrived at once. This one was refused; nothing was lost.",
		hint:  "Apps retry automatically. If this happens often, sync fewer devices at a time.",
	},
	{
		code:  "storage_full",
		title: "The disk is full.",
		cause: "A write was refused, and none of it was stored. Existing data can still be read.",
		hint:  "Free up space on the disk that holds the data folder. Writing resumes automatically.",
	},
	{
		code:  "quota_exceeded",
		title: "A space is full.",
		cause: "A write was refused because it would exceed the space's quota{quota}. Existing data can still be read.",
		hint:  "Raise or remove the space's quota in settings.json, then restart Hearth.",
	},
}

// Explain explains a refusal. An unknown code gets a generic explanation that
// quotes the refusal's message.
func Explain(r Refusal) Explanation {
	if hint, ok := hookHints[r.Code]; ok && r.Hook != "" {
		return Explanation{Title: "The hook “" + r.Hook + "” refused a request.", What: expand("Nothing was published.{reason}", r), Todo: hint}
	}
	for _, e := range explanations {
		if e.code == r.Code && (e.when == nil || e.when(r)) {
			return Explanation{Title: expand(e.title, r), What: expand(e.cause, r), Todo: e.hint}
		}
	}
	return Explanation{
		Title: "A request was refused.",
		What:  expand("This version of Hearth does not recognize the code {code}.{reason}", r),
		Todo:  hintUnknown,
	}
}

// expand fills in a template's placeholders. It makes a single pass, so
// placeholders in client-supplied text are not expanded.
func expand(template string, r Refusal) string {
	stream := "a stream"
	if r.Stream != "" {
		stream = "“" + r.Stream + "”"
	}
	var reason, limit, quota string
	if r.Message != "" {
		reason = " Reason: " + strings.TrimRight(r.Message, ".") + "."
	}
	if r.Limit > 0 {
		limit, quota = " of "+humanize.IBytes(r.Limit), " of "+humanize.Bytes(r.Limit)
	}
	return strings.NewReplacer(
		"{action}", Doing(r),
		"{code}", cmp.Or(r.Code, "(none)"),
		"{epoch}", strconv.FormatUint(uint64(r.Epoch), 10),
		"{head}", formatNumber(r.Head),
		"{limit}", limit,
		"{position}", formatNumber(r.Position),
		"{quota}", quota,
		"{reason}", reason,
		"{stream}", stream,
	).Replace(template)
}

// Doing describes the refused request as a verb phrase, such as "write to notes".
func Doing(r Refusal) string {
	name := cmp.Or(r.Stream, "a stream")
	switch r.Action {
	case ActionWrite:
		return "write to " + name
	case ActionRead:
		if r.Position > 0 {
			return fmt.Sprintf("read %s after %s", name, formatNumber(r.Position))
		}
		return "read " + name
	case ActionWait:
		return "wait for " + name
	case ActionFollow:
		return "follow " + name
	default:
		return "use the relay"
	}
}

// formatNumber adds thousands separators. A client's position may not fit in an int64.
func formatNumber(n uint64) string { return humanize.BigComma(new(big.Int).SetUint64(n)) }

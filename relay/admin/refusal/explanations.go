package refusal

import (
	"strings"

	"hearth/internal/base/cause"
	"hearth/relay/admin"
	"hearth/relay/protocol"
)

// Codes that only the event protocol has. Package automation, which is above this one, sends them.
const (
	codeValidationFailed    protocol.Code = "validation_failed"
	codeInvalidState        protocol.Code = "invalid_state"
	codeDepthExceeded       protocol.Code = "depth_exceeded"
	codeUnsupportedProtocol protocol.Code = "unsupported_protocol"
)

// Hints shared by several explanations.
const (
	// hintResend begins each remedy for a lost history, because an app that only starts over drops its copy.
	hintResend = "The device may have the only copy of what the relay lacks, so its app must send that again. " +
		"Until then, do not reset the app or clear its data. If the app cannot send it, export the data from the app first."

	hintReplaced = hintResend + " If you did not restore or wipe the relay, first check that the app uses the right relay and key."
	hintAhead    = hintResend + " A newer backup, or the data that the restore replaced, may also have it; see Backups."
	hintDiverged = hintResend
	hintPlace    = "No action needed if the app reads the new entries and tries again. If it copies the stream from another relay, first stop the other writers."
	hintMissing  = "No action needed if it was removed on purpose. Otherwise check the app's settings."
	hintRetry    = "No action needed if the client tries again, as folders and most apps do."
	hintUnknown  = "Update Hearth for an explanation."
	hintNone     = "No action needed."
)

// Each protocol has its own code for a stream of the wrong kind.
const (
	titleWrongKind = "An app tried to use {stream} for the wrong kind of data."
	causeWrongKind = "A stream holds either opaque entries or events. Its first write decides which."
	hintWrongKind  = "Give the app a different stream name."
)

// hookHints replaces the explanations that would mention keys or apps, by refusal code.
var hookHints = map[protocol.Code]string{
	protocol.Busy:             "Unless the sender has tried again, its event is missing.",
	protocol.HTTPSRequired:    "Give the sender an https:// URL, or replace the hook with one that allows plain HTTP.",
	protocol.MethodNotAllowed: "Set the sender to POST, PUT or GET.",
	protocol.NotFound:         "Check the URL in the sender's settings.",
	protocol.RateLimited:      "Slow the sender down, or replace the hook with one that has a higher limit.",
	protocol.TooLarge:         "Turn off attachments in the sender's settings.",
	codeValidationFailed:      "Check the body and content type in the sender's settings.",
}

const causeRestored = "The relay was restored or replaced, so the computer sends it the files that it lacks."

// folderCauses explains the refusals that Hearth's sync resolves by itself, by refusal code.
var folderCauses = map[protocol.Code]string{
	protocol.BlobNotFound:   "It asked for content that a clean-up has deleted or moved. Lost content has its own warning.",
	protocol.CursorAhead:    causeRestored,
	protocol.CursorDiverged: causeRestored,
	protocol.EpochBehind:    "Another writer raised the epoch, so the computer sends its change again.",
	protocol.OutOfPlace:     "Two computers wrote at the same time, so this one sends its change again.",
	protocol.StreamNotFound: "The relay did not have the folder, as when it is added or after a restore.",
	protocol.StreamReplaced: causeRestored,
}

// causedBy matches the refusals with the given cause.
func causedBy(code cause.Code) func(admin.Refusal) bool {
	return func(r admin.Refusal) bool { return r.Cause == code }
}

// requestTemplates explains the codes of both protocols, except those of [accessTemplates].
var requestTemplates = []template{
	{
		when:    isDropout,
		title:   "An upload was interrupted.",
		cause:   "The connection dropped during the request, as when a device leaves the network. Nothing of that request was stored.",
		hint:    hintRetry + " If this happens often, check the device's network.",
		routine: true,
	},
	{
		code:  protocol.BadRequest,
		title: "An app sent a malformed request.",
		cause: "The request did not follow the protocol. Nothing was stored.{reason}",
		hint:  "Update the app. If it is up to date, report this to its developer.",
	},
	{
		when:  causedBy(cause.Erased), // forbidden, or stream_not_found if the batch names its stream
		title: "A client tried to write to {stream}, which was erased.",
		cause: "The name is blocked, so that apps do not upload their data again.",
		hint:  "The device may have the only copy. To let it send the data again, release the name in Streams or with “{release}”. Otherwise remove the folder or stream from that app.",
	},
	{
		code:  protocol.StreamNotFound,
		when:  knowsStream,
		title: "An app knows {stream}, but the relay does not have it.",
		cause: "The app has used this stream before, here or on another relay. Creating it again would hide that its data is missing.",
		hint:  hintReplaced,
	},
	{
		code:    protocol.StreamNotFound,
		title:   "An app asked for {stream}, which does not exist.",
		cause:   "A stream is created by its first write, and nothing has been written to this one.",
		hint:    "No action needed if a device is about to create it. Otherwise check the stream name in the app, and that its key is for the right space.",
		routine: true,
	},
	{
		code:    protocol.BlobNotFound,
		title:   "An app asked for stored content that {stream} does not have.",
		cause:   "A clean-up has deleted or moved it, or it is missing from the relay's disk.",
		hint:    "No action needed after a clean-up. Otherwise choose Verify all in Streams, or run “hearth verify”.",
		routine: true,
	},
	{
		code:  protocol.BadRange,
		title: "An app asked for an invalid part of the stored content of {stream}.",
		cause: "The app's request is wrong, or the content was cut short on the relay's disk.{reason}",
		hint:  "Choose Verify all in Streams, or run “hearth verify”, and repair what it finds. If the data is intact, report this to the app's developer.",
	},
	{
		when:  causedBy(cause.RunEnded), // invalid_state for a report, or not_found for an event
		title: "A worker or a program acted for a run too late.",
		cause: "Its attempt had ended, so its report or event was not stored. If the run is retried, the work is done twice.{reason}",
		hint:  "No action needed if you have cancelled the run. Otherwise make the worker send heartbeats or claim a longer lease, and publish its events before it finishes.",
	},
	{
		code:  protocol.NotFound,
		when:  causedBy(cause.UnknownHook),
		title: "A sender used a wrong hook URL.",
		cause: "The URL is mistyped, or its hook was deleted. Nothing was published.",
		hint:  "Correct the URL in the sender's settings, or create a new hook in Automations or with “hearth hooks add”.",
	},
	{
		code:  protocol.NotFound,
		when:  func(r admin.Refusal) bool { return isUnknownPath(r) && strings.HasPrefix(r.Path, "/v1/") },
		title: "A client requested an unknown URL.",
		cause: "Hearth does not serve that path, because /v1 has only the routes for entries, such as /v1/streams/NAME/entries. Nothing was stored.",
		hint:  "Correct the URL in the app or script. For events, rules and schedules, replace /v1 with /reflex/v1.",
	},
	{
		// Hearth's own clients never probe a path that a relay of this version lacks: the
		// headers of /v1/limits announce the optional routes. So no unknown path is routine.
		code:  protocol.NotFound,
		when:  isUnknownPath,
		title: "A client requested an unknown URL.",
		cause: "Hearth does not serve that path. Nothing was stored.",
		hint:  "Correct the URL in the app or script. The paths of entries start with /v1/, of events with /reflex/v1/, and of hooks with " + admin.HookPrefix + ".",
	},
	{
		code:  protocol.NotFound,
		when:  func(r admin.Refusal) bool { return r.Stream != "" },
		title: "An app asked for something that is not in {stream}.",
		cause: "The requested item does not exist.{reason}",
		hint:  hintMissing,
	},
	{
		code:  protocol.NotFound,
		title: "An app asked for something that the relay does not have.",
		cause: "The requested item does not exist.{reason}",
		hint:  hintMissing,
	},
	{
		code:  codeValidationFailed,
		title: "An app sent invalid data.",
		cause: "Nothing was stored.{reason}",
		hint:  "Update the app. If you wrote it, correct the request; the error response has the details.",
	},
	{
		code:  codeInvalidState,
		when:  causedBy(cause.WrongKind),
		title: titleWrongKind,
		cause: causeWrongKind,
		hint:  hintWrongKind,
	},
	{
		code:  codeInvalidState,
		title: "A request conflicts with the relay's current state.",
		cause: "The request is valid, but cannot be applied now. Nothing was changed.{reason}",
		hint:  "No action needed unless you still want that change. Then check the state with “hearth rules list” or “hearth runs list”, and take the step that the reason names.",
	},
	{
		code:  codeDepthExceeded,
		title: "Automations triggered each other in a loop.",
		cause: "Each published an event that triggered the next, so the relay stopped the chain.",
		hint:  "Find the rules that match their own or each other's events, and narrow their filters.",
	},
	{
		code:  codeUnsupportedProtocol,
		when:  func(r admin.Refusal) bool { return r.Action == admin.ActionFollow },
		title: "A WebSocket client sent no valid hello.",
		cause: "The relay closed the connection, and sent no events.{reason}",
		hint:  `Make the client send {"type":"hello","protocol":"reflexr.v1"} each time it connects. If it cannot, send it the events with a rule's webhook.`,
	},
	{
		code:  codeUnsupportedProtocol,
		title: "An app uses an unsupported protocol.",
		cause: "This relay does not support the requested protocol or version.{reason}",
		hint:  "Update the app or Hearth.",
	},
	{
		code:  protocol.MethodNotAllowed,
		title: "An app used the wrong HTTP method.",
		cause: "The URL exists, but does not support that method.{reason}",
		hint:  "Update the app. If you wrote it, send an allowed method.",
	},
	{
		code:  protocol.StreamReplaced,
		title: "An app asked for {stream}, which was replaced.",
		cause: "The stream was recreated under the same name since the app last synced. The refusal keeps the app from mixing the two.{reason}",
		hint:  hintReplaced,
	},
	{
		code:  protocol.CursorAhead,
		title: "An app is ahead of {stream}.",
		cause: "The app has read up to position {position}, but the stream ends at {head}. This happens after the relay is restored from an older backup. Nothing was silently skipped.",
		hint:  hintAhead,
	},
	{
		code:  protocol.CursorDiverged,
		title: "An app's copy of {stream} has diverged.",
		cause: "The app and the relay have different entries at position {position}. This happens when new entries are written after a restore.",
		hint:  hintDiverged,
	},
	{
		when:  admin.Refusal.Stuck,
		title: "An app is out of date.",
		cause: "Newer apps have moved {stream} to epoch {epoch}, a newer version of their data format. This app has stopped after position {position}, and receives nothing newer.",
		hint:  "Update the app on that device.",
	},
	{
		code:  protocol.EpochBehind,
		title: "An app is out of date.",
		cause: "Newer apps have moved {stream} to epoch {epoch}, a newer version of their data format. They could misread what this app writes{batch}. Nothing was stored.",
		hint:  "Update the app on that device.",
	},
	{
		code:  protocol.TooLarge,
		title: "A request was too large.",
		cause: "It exceeded the size limit{limit}. Nothing was stored.{reason}",
		hint:  "No action needed if the app then sends smaller requests. Otherwise keep the data on the device, and send it in parts, or put a large file into a synced folder.",
	},
	{
		code:  protocol.UnsupportedMediaType,
		title: "A client sent an unsupported format.",
		cause: "The relay does not accept the request's content type.{reason}",
		hint:  "Update the app. If you wrote it, correct its Content-Type header.",
	},
	{
		code:  protocol.Internal,
		title: "The relay had an internal error.",
		cause: "The app is not at fault. Previously acknowledged data is safe.{reason}",
		hint:  "Check the relay's log. The usual cause is a full or failing disk.",
	},
	{
		code:  protocol.WrongKind,
		title: titleWrongKind,
		cause: causeWrongKind,
		hint:  hintWrongKind,
	},
	{
		code:  protocol.OutOfPlace,
		when:  func(r admin.Refusal) bool { return r.Head > 0 },
		title: "A write to {stream} arrived out of order.",
		cause: "The stream ends at position {head}, and the batch does not start right after it.",
		hint:  hintPlace,
	},
	{
		code:  protocol.OutOfPlace,
		title: "A write to {stream} arrived out of order.",
		cause: "The batch does not start at the end of the stream.",
		hint:  hintPlace,
	},
	{
		code:  protocol.RateLimited,
		title: "A device is sending too many requests.",
		cause: "It was asked to retry later. Other devices are not affected.",
		hint:  "No action needed after a short burst. If it continues, slow its apps down, or give it a new key for the same space with a higher rate.",
	},
	{
		code:  protocol.Busy,
		when:  causedBy(cause.BlobsOffline),
		title: "The relay cannot reach its stored files.",
		cause: "The disk or bucket that holds the content of folders is unavailable.",
		hint:  "Connect or mount that disk, or check the bucket. Overview and “hearth status” name it. Folders then continue by themselves.",
	},
	{
		code:    protocol.Busy,
		title:   "The relay was busy.",
		cause:   "It refused this request for now. Nothing was stored.{reason}",
		hint:    hintRetry + " If this happens often, sync fewer devices at a time.",
		routine: true,
	},
	{
		code:  protocol.StorageFull,
		when:  causedBy(cause.BucketFull),
		title: "The bucket is full.",
		cause: "The bucket that holds the content of folders refused a write. Existing data can still be read.",
		hint:  "Raise the bucket's quota, or delete earlier versions in Folders or with “hearth cleanup DIR”. Delete nothing in the bucket yourself.",
	},
	{
		code:  protocol.StorageFull,
		title: "The disk is full.",
		cause: "A write was refused, and none of it was stored. Existing data can still be read.",
		hint:  "Free up space on the disk that holds the data folder. Writing resumes automatically.",
	},
	{
		code:  protocol.QuotaExceeded,
		title: "A storage quota is used up.",
		cause: "A write was refused because it would exceed the quota{quota} of the space “{space}”. Existing data can still be read.",
		hint:  "Raise or remove the space's quota under “quotas” in settings.json, then restart Hearth.",
	},
}

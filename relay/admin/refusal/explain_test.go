package refusal_test

import (
	"strings"
	"testing"

	"hearth/internal/base/cause"
	"hearth/relay/admin"
	"hearth/relay/admin/refusal"
	"hearth/relay/automation"
	"hearth/relay/protocol"
)

// Every code of both protocols has its own explanation in complete sentences, with and
// without details.
func TestEveryCodeIsExplained(t *testing.T) {
	unknown := refusal.Explain(admin.Refusal{Code: "no_such_code"})
	codes := []string{"tls_failed", "pairing_unfinished"}
	for _, code := range protocol.Codes() {
		codes = append(codes, string(code))
	}
	for _, code := range automation.RejectionTypes() {
		codes = append(codes, string(code))
	}
	for _, code := range codes {
		t.Run(code, func(t *testing.T) {
			for _, r := range []admin.Refusal{
				{Code: protocol.Code(code)},
				{
					Code: protocol.Code(code), Stream: "notes", Action: admin.ActionRead, Message: "some reason",
					Position: 18_502, Head: 18_430, Epoch: 2, Limit: 16 << 20,
				},
			} {
				e := refusal.Explain(r)
				if e.Title == unknown.Title {
					t.Fatalf("%+v is explained as an unknown code", r)
				}
				for _, word := range []string{"stream", "space", "epoch"} {
					if strings.Contains(e.Title, word) {
						t.Errorf("the title %q, which Overview shows, says %q", e.Title, word)
					}
				}
				for _, sentence := range []string{e.Title, e.What, e.Advice} {
					if !strings.HasSuffix(sentence, ".") || strings.Contains(sentence, "{") {
						t.Errorf("%q is not a sentence", sentence)
					}
					if strings.Contains(sentence, code) && strings.Contains(code, "_") {
						t.Errorf("%q repeats the code, which is shown separately", sentence)
					}
				}
			}
		})
	}
}

func TestExplanationsIncludeDetails(t *testing.T) {
	for _, test := range []struct {
		refusal admin.Refusal
		want    []string
	}{
		{admin.Refusal{Code: "cursor_ahead", Stream: "notes", Position: 18_502, Head: 18_430}, []string{"notes", "18,502", "18,430"}},
		{admin.Refusal{Code: "cursor_ahead", Position: 1<<64 - 1}, []string{"its data", "18,446,744,073,709,551,615", "at 0"}},
		{admin.Refusal{Code: "cursor_diverged", Stream: "notes", Position: 1_204}, []string{"notes", "1,204"}},
		{admin.Refusal{Code: "epoch_behind", Stream: "recipes", Epoch: 3}, []string{"recipes", "epoch 3"}},
		{admin.Refusal{Code: "epoch_behind", BatchEpoch: 1}, []string{"epoch 1"}},
		{admin.Refusal{Code: "stream_replaced", Message: "now has identity 0123"}, []string{"identity 0123"}},
		{admin.Refusal{Code: "too_large", Limit: 16 << 20}, []string{"16 MiB"}},
		{admin.Refusal{Code: "quota_exceeded", Space: "notes", Limit: 5_000_000_000}, []string{"5.0 GB", "“notes”"}},
		{admin.Refusal{Code: "forbidden", Key: "a1b2c3d4", Cause: cause.ReadOnly}, []string{"write access"}},
		{admin.Refusal{Code: "forbidden", Key: "a1b2c3d4", Message: "only local"}, []string{"only local", "fix the cause"}},
		{admin.Refusal{Code: "unauthorized", Path: "/hook/hook_…"}, []string{"Correct the URL"}},
		{admin.Refusal{Code: "unauthorized", Path: "/reflex/v1/rules/webhook_door"}, []string{"without a valid key"}},
		{admin.Refusal{Code: "unauthorized", Cause: cause.UnknownKey}, []string{"same space"}},
		{admin.Refusal{Code: "unauthorized", Cause: cause.Revoked}, []string{"same space"}},
		{admin.Refusal{Code: "unauthorized", Cause: cause.Expired, Key: "a1b2c3d4"}, []string{"same space"}},
		{admin.Refusal{Code: "busy", Hook: "door"}, []string{"event is missing"}},
		{admin.Refusal{Code: "origin_refused", Path: "//hooks/hook_…"}, []string{"A website"}},
		{admin.Refusal{Code: "unsupported_protocol", Action: admin.ActionFollow}, []string{`{"type":"hello","protocol":"` + automation.Protocol + `"}`}},
		{admin.Refusal{Code: "out_of_place", Head: 12}, []string{"position 12"}},
		{admin.Refusal{Code: "unauthorized", Action: admin.ActionWrite, Stream: "calendar"}, []string{"write to calendar"}},
		{admin.Refusal{Code: "bad_request", Message: "an empty batch"}, []string{"an empty batch"}},
		{admin.Refusal{Code: "not_found", Stream: "house", Message: "no event has the id e1"}, []string{"house", "the id e1"}},
		{admin.Refusal{Code: "invalid_state", Message: "the stream holds entries"}, []string{"holds entries"}},
		{admin.Refusal{Code: "validation_failed", Message: "the event has no type"}, []string{"has no type"}},
		{admin.Refusal{Code: "from_tomorrow", Message: "not on Sundays"}, []string{"from_tomorrow", "not on Sundays"}},
		{admin.Refusal{Code: "bad_request", Message: "{head}"}, []string{"Reason: {head}."}},
		{admin.Refusal{}, []string{"(none)"}},
	} {
		e := refusal.Explain(test.refusal)
		got := strings.Join([]string{e.Title, e.What, e.Advice}, " ")
		for _, want := range test.want {
			if !strings.Contains(got, want) {
				t.Errorf("Explain(%+v) = %q, want it to contain %q", test.refusal, got, want)
			}
		}
	}
}

func TestLostHistoryBeginsWithOnlyCopy(t *testing.T) {
	list := []refusal.Explanation{refusal.Explain(admin.Refusal{Code: "forbidden", Cause: cause.Erased})}
	for _, code := range []protocol.Code{"cursor_ahead", "cursor_diverged", "stream_replaced", "stream_not_found"} {
		list = append(list, refusal.Explain(admin.Refusal{Code: code, Position: 4}))
	}
	for _, answer := range []protocol.Code{protocol.CursorAhead, protocol.CursorDiverged, protocol.StreamReplaced} {
		list = append(list, refusal.ExplainVerdict(admin.Verdict{Answer: answer}, admin.Stream{}))
	}

	for _, e := range list {
		if !strings.HasPrefix(e.Advice, "The device may have the only copy") || !strings.Contains(e.Advice, "send") {
			t.Errorf("%s has the remedy %q", e.Title, e.Advice)
		}
	}
}

func TestRoutineRefusals(t *testing.T) {
	for _, test := range []struct {
		refusal admin.Refusal
		title   string
		routine bool
	}{
		{admin.Refusal{Code: "cursor_ahead", Stream: "notes", Folder: true}, "folder “notes”", true},
		{admin.Refusal{Code: "out_of_place", Stream: "notes", Folder: true}, "folder “notes”", true},
		{admin.Refusal{Code: "quota_exceeded", Stream: "notes", Folder: true}, "folder “notes” could not", false},
		{admin.Refusal{Code: "cursor_ahead", Stream: "notes"}, "An app", false},
		{admin.Refusal{Code: "bad_request", Stream: "notes", Folder: true, Message: "the request body is incomplete or timed out"}, "folder “notes” will try again", true},
		{admin.Refusal{Code: "bad_request", Stream: "notes", Folder: true}, "folder “notes”", false},
		{admin.Refusal{Code: "validation_failed", Message: "the request body is incomplete or timed out"}, "interrupted", true},
		{admin.Refusal{Code: "forbidden", Message: "the request body is incomplete or timed out"}, "denied", false},
		{admin.Refusal{Code: "stream_not_found", Action: admin.ActionRead}, "does not exist", true},
		{admin.Refusal{Code: "stream_not_found", Action: admin.ActionRead, Position: 4}, "does not have it", false},
		{admin.Refusal{Code: "busy"}, "busy", true},
		{admin.Refusal{Code: "busy", Hook: "nightly"}, "hook “nightly”", false},
		{admin.Refusal{Code: "busy", Cause: cause.BlobsOffline}, "stored files", false},
		{admin.Refusal{Code: "busy", Cause: cause.BlobsOffline, Stream: "notes", Folder: true}, "could not sync", false},
		{admin.Refusal{Code: "not_found", Key: "a1b2c3d4", Cause: cause.UnknownPath}, "unknown URL", false},
		{admin.Refusal{Code: "not_found", Cause: cause.UnknownPath}, "unknown URL", false},
		{admin.Refusal{Code: "not_found", Key: "a1b2c3d4", Message: `no rule "bell"`}, "does not have", false},
		{admin.Refusal{Code: "unauthorized", Key: "a1b2c3d4", Message: "this key has expired"}, "key was refused", false},
	} {
		if e := refusal.Explain(test.refusal); !strings.Contains(e.Title, test.title) || e.Routine != test.routine {
			t.Errorf("Explain(%+v) = %+v, want %q and routine %t", test.refusal, e, test.title, test.routine)
		}
	}
}

func TestDoing(t *testing.T) {
	for _, test := range []struct {
		refusal admin.Refusal
		want    string
	}{
		{admin.Refusal{Action: admin.ActionWrite, Stream: "notes"}, "write to notes"},
		{admin.Refusal{Action: admin.ActionRead, Stream: "notes"}, "read notes"},
		{admin.Refusal{Action: admin.ActionRead, Stream: "notes", Position: 18_502}, "read notes after 18,502"},
		{admin.Refusal{Action: admin.ActionWait}, "wait for a stream"},
		{admin.Refusal{Action: admin.ActionFollow, Stream: "house"}, "follow house"},
		{admin.Refusal{Action: admin.ActionOther, Stream: "notes"}, "use the relay"},
	} {
		if got := refusal.Doing(test.refusal); got != test.want {
			t.Errorf("Doing(%+v) = %q, want %q", test.refusal, got, test.want)
		}
	}
}

func TestExplainNamesFolder(t *testing.T) {
	r := admin.Refusal{Code: "busy", Action: admin.ActionWrite, Stream: "xn--d1acoigc6ae0f", Folder: true}
	if e := refusal.Explain(r); !strings.Contains(e.Title, "“Документы”") {
		t.Errorf("got the title %q", e.Title)
	}
	if got := refusal.Doing(r); got != "write to Документы" {
		t.Errorf("Doing = %q", got)
	}
}

package jobs

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"slices"
	"strings"

	"hearth/internal/base/lazyregexp"
	"hearth/relay/admin"
)

// The results of a job. They are also statuses, and the relay stores them.
const (
	resultOK     = "ok"
	resultFailed = "failed"
)

// ResultTypes returns the types of the events that report a success or a failure of a job.
func ResultTypes(hook admin.Hook) []string { return []string{hook.Type, failureType(hook)} }

func failureType(hook admin.Hook) string { return hook.Type + ".fail" }

// IsReport reports whether the hook of a job publishes events of a type.
func IsReport(hook admin.Hook, eventType string) bool {
	signal, ok := strings.CutPrefix(eventType, hook.Type)
	return ok && slices.Contains([]string{"", ".fail", ".start", ".log"}, signal)
}

// Result returns "ok" or "failed" for the envelope of an event with one of the [ResultTypes].
// It must agree with the filters success and failure.
func Result(hook admin.Hook, envelope []byte) string {
	var e struct {
		Event struct {
			Type  string         `json:"type"`
			Data  jsontext.Value `json:"data"`
			Query jsontext.Value `json:"query"`
		} `json:"event"`
	}
	err := json.Unmarshal(envelope, &e)
	if err != nil {
		return ""
	}

	if e.Event.Type != hook.Type || hasFailedStatus(e.Event.Data) || hasFailedStatus(e.Event.Query) {
		return resultFailed
	}
	return resultOK
}

var isFailed = lazyregexp.New(failedStatus)

func hasFailedStatus(value jsontext.Value) bool {
	var object struct {
		Status string `json:"status"`
	}
	err := json.Unmarshal(value, &object)
	return err == nil && isFailed().MatchString(object.Status)
}

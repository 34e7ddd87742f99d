package telemetry

import (
	"fmt"
	"slices"
	"testing"

	"hearth/relay/admin"
)

// No flood drops the row of another script, and the flood keeps only its share of the list.
func TestFloodsKeepOtherRows(t *testing.T) {
	script := admin.Refusal{Code: "validation_failed", Space: "home", Client: "192.0.2.7", Key: "laptop", Path: "/events", Message: "no type"}
	sensor := admin.Refusal{Code: "unauthorized", Client: "192.0.2.8", Path: "/events"}
	for _, test := range []struct {
		name  string
		kept  admin.Refusal
		rows  int
		flood func(r *admin.Refusal, n string) // changes a copy of kept
	}{
		{"reasons", script, 16, func(r *admin.Refusal, n string) { r.Path, r.Message = "/other", n }},
		{"routine", script, 47, func(r *admin.Refusal, n string) { r.Code, r.Path = "stream_not_found", n }},
		{"another key", script, 48, func(r *admin.Refusal, n string) { r.Key, r.Client, r.Path = "phone", n, n }},
		{"a hook", sensor, 48, func(r *admin.Refusal, n string) { r.Hook, r.Space, r.Path = "door", "home", n }},
		{"strangers", script, 96, func(r *admin.Refusal, n string) { r.Key, r.Client = "", n }},
		{"routine of all", script, 255, func(r *admin.Refusal, n string) { r.Code, r.Key = "stream_not_found", n }},
		{"images", sensor, 16, func(r *admin.Refusal, n string) { r.Code, r.Path = "https_required", n }},
		{"pages", sensor, 1, func(r *admin.Refusal, n string) { r.Code, r.Client, r.Path, r.Message = "origin_refused", n, n, n }},
		{"hosts", sensor, 1, func(r *admin.Refusal, n string) { r.Code, r.Path, r.Message = "host_refused", n, n }},
		{"retries", script, 1, func(r *admin.Refusal, n string) { r.Code, r.Message = "rate_limited", n }},
		{"heads", script, 1, func(r *admin.Refusal, n string) { r.Code, r.Head = "cursor_ahead", uint64(len(n)) }},
	} {
		t.Run(test.name, func(t *testing.T) {
			o := openObserver(t.TempDir())
			o.refusals.add(test.kept)
			for i := range 300 {
				r := test.kept
				test.flood(&r, fmt.Sprint(i))
				o.refusals.add(r)
			}

			list := o.Refusals()
			if !slices.Contains(list, test.kept) || len(list) != test.rows+1 {
				t.Errorf("got %d rows, want %d and the first row; the oldest is %+v", len(list), test.rows+1, list[len(list)-1])
			}
		})
	}
}

// A problem follows from the latest refusal, which the list may have dropped.
func TestLastRefusalOutlivesItsRow(t *testing.T) {
	o := openObserver(t.TempDir())
	full := admin.Refusal{Code: "quota_exceeded", Space: "home", Limit: 1000}
	o.refusals.add(full)
	for i := range 100 {
		o.refusals.add(admin.Refusal{Code: "quota_exceeded", Space: "work", Path: fmt.Sprint(i)})
	}
	if got := o.LastRefusal("quota_exceeded", "home"); got != full || slices.Contains(o.Refusals(), full) {
		t.Errorf("got %+v and %d rows", got, len(o.Refusals()))
	}
}

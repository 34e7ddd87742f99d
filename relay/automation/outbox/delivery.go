package outbox

import (
	"encoding/json"
	"maps"
	"slices"

	"hearth/relay/store"
)

// Delivery is the progress of one alert. A run that has not succeeded stores it as its
// output, so it commits with the attempt and survives a restart.
type Delivery struct {
	AlertID  string            `json:"notice"`
	Stored   bool              `json:"stored,omitempty"` // the alert is on Overview
	Channels map[string]Status `json:"delivery"`         // by channel name
}

// Status is the progress of an alert on one channel.
type Status struct {
	State State  `json:"state"`
	Error string `json:"error,omitempty"` // the last failure

	// RetryAfter is the delay that the server requested, in seconds.
	RetryAfter int `json:"retry_after,omitempty"`
}

// State is the outcome of an alert's last attempt on one channel.
type State string

// Delivery states.
const (
	Delivered State = "delivered"    // the server sent a receipt
	Sending   State = "sending"      // the server has not responded yet
	Queued    State = "queued"       // not sent, because an earlier alert of the rule is waiting
	Retrying  State = "retrying"     // failed temporarily
	Limited   State = "rate_limited" // the server asked for a pause
	Refused   State = "refused"      // failed permanently
)

func (s State) failed() bool { return s == Retrying || s == Limited }

func (s State) waiting() bool { return s == Sending || s == Queued || s.failed() }

// DeliveryOf returns the delivery stored in a run, or the zero value.
func DeliveryOf(run *store.RuleRun) Delivery {
	var d Delivery
	if run.Status.Over() || len(run.Output) == 0 || json.Unmarshal(run.Output, &d) != nil {
		return Delivery{}
	}
	return d
}

// Output encodes d for storing in a run. It returns nil for the zero value.
func (d Delivery) Output() []byte {
	if d.AlertID == "" {
		return nil
	}
	output, _ := json.Marshal(d) // strings always encode
	return output
}

// WithoutWaiting returns d without the channels that the alert waits for.
func (d Delivery) WithoutWaiting() Delivery { return d.without(State.waiting) }

// WithoutRefusals returns d without the channels that refused the alert, so that the next
// attempt sends it to them again.
func (d Delivery) WithoutRefusals() Delivery {
	return d.without(func(s State) bool { return s == Refused })
}

func (d Delivery) without(match func(State) bool) Delivery {
	d.Channels = maps.Clone(d.Channels)
	maps.DeleteFunc(d.Channels, func(_ string, s Status) bool { return match(s.State) })
	return d
}

// Waiting reports whether a later attempt can reach another channel.
func (d Delivery) Waiting() bool { return d.has(State.waiting) }

// Failed reports whether the last attempt failed temporarily on a channel.
func (d Delivery) Failed() bool { return d.has(State.failed) }

func (d Delivery) has(match func(State) bool) bool {
	for _, s := range d.Channels {
		if match(s.State) {
			return true
		}
	}
	return false
}

// Undelivered returns the sorted names of the channels that lack the alert.
func (d Delivery) Undelivered() []string {
	names := slices.Sorted(maps.Keys(d.Channels))
	return slices.DeleteFunc(names, func(name string) bool { return d.Channels[name].State == Delivered })
}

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
	Notice   string            `json:"notice"`           // the alert's ID
	Stored   bool              `json:"stored,omitempty"` // the alert is on Overview
	Channels map[string]Status `json:"delivery"`         // by channel name
}

// Status is the progress of an alert on one channel.
type Status struct {
	State State  `json:"state"`
	Error string `json:"error,omitempty"` // the last failure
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
	if d.Notice == "" {
		return nil
	}
	output, _ := json.Marshal(d) // strings always encode
	return output
}

// Resume returns the state in which the next attempt starts. Each undelivered channel
// counts as failed until the attempt says otherwise.
func (d Delivery) Resume() Delivery {
	d.Channels = maps.Clone(d.Channels)
	for name, s := range d.Channels {
		if s.State != Delivered {
			d.Channels[name] = Status{State: Retrying, Error: s.Error}
		}
	}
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

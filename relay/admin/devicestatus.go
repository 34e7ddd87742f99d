package admin

import "time"

// DevicePath is the route at which a device gets its [DeviceStatus] with GET, and revokes its own
// key with DELETE.
const DevicePath = "/device"

// RefusedUserParam is a parameter of a GET of [DevicePath]. It names an account that the device's link
// has refused since its last request. The relay lists that among its refusals.
const RefusedUserParam = "refused_user"

// VersionHeader holds the version of a device's link in a GET of [DevicePath].
const VersionHeader = "Hearth-Version"

// DeviceHeader is set in the response to /v1/limits by a relay that serves [DevicePath].
const DeviceHeader = "Hearth-Device"

// ProblemsPath is the route to which a program on the relay's computer posts the problems of its
// folders and phones. The query is a problem.ComputerReport. With DELETE, the owner dismisses the
// syncs that have stopped.
const ProblemsPath = "/problems"

// ProblemsHeader is set in the response to /v1/limits if the client may use [ProblemsPath].
const ProblemsHeader = "Hearth-Problems"

// ProblemsInterval is how often a program repeats its post to [ProblemsPath].
const ProblemsInterval = 20 * time.Second

// DeviceStatus is what a relay tells each paired device. It reveals nothing of other spaces or devices.
type DeviceStatus struct {
	Time time.Time `json:"time,omitzero"` // of the report; zero if there is none

	KeyID  string `json:"key_id"`
	Device string `json:"device"` // the key's current name
	Admin  bool   `json:"admin"`

	Relay     string    `json:"relay"`              // the relay's current name
	Addresses []string  `json:"addresses"`          // HOST:PORT, home network first
	Problems  []string  `json:"problems"`           // one sentence each; empty if the relay is healthy
	BackedUp  time.Time `json:"backed_up,omitzero"` // zero for never

	// Codes has the code of each of the Problems.
	Codes []ProblemCode `json:"problem_codes,omitempty"`

	Version  string `json:"version,omitempty"`  // the relay's; empty if it does not tell
	Revision int    `json:"revision,omitempty"` // of the owner's routes

	// Only windows use these, so that they agree with the relay's window.
	OnTrial       bool `json:"on_trial,omitempty"`       // a missing backup is still a next step
	RefusesDevice bool `json:"refuses_device,omitempty"` // some valid key has a lasting refusal

	// The first lasting refusal of this device's own key, and those in other streams. See [DeviceStatus.OwnRefusals].
	Refused     *Fetch  `json:"refused,omitempty"`
	AlsoRefused []Fetch `json:"also_refused,omitempty"`

	ServesPages bool `json:"serves_pages,omitempty"` // the relay confines a foreign origin to its key
}

// Stale reports whether the report is missing, or too old to describe the present.
func (s DeviceStatus) Stale(now time.Time) bool {
	const maxAge = 15 * time.Minute
	return now.Sub(s.Time) > maxAge
}

// OwnRefusals returns the streams in which this device is refused or stuck.
func (s DeviceStatus) OwnRefusals() []Fetch {
	if s.Refused == nil {
		return nil
	}
	return RefusedDevices(append([]Fetch{*s.Refused}, s.AlsoRefused...))
}

package adminhttp

import (
	"time"

	"hearth/relay/admin"
)

// Activity is the JSON form of [admin.Activity].
type Activity struct {
	Minutes []Minute `json:"minutes"`
	Devices []Device `json:"devices"`
}

// ActivityOf converts a to its JSON form.
func ActivityOf(a admin.Activity) Activity {
	return Activity{mapSlice(a.Minutes, MinuteOf), mapSlice(a.Devices, DeviceOf)}
}

// Console converts a to the console type.
func (a Activity) Console() admin.Activity {
	return admin.Activity{Minutes: mapSliceOrNil(a.Minutes, Minute.Console), Devices: mapSliceOrNil(a.Devices, Device.Console)}
}

// Minute is the JSON form of [admin.Minute].
type Minute struct {
	Start   time.Time `json:"start"`
	Writes  int       `json:"writes"`
	Entries int       `json:"entries"`
	Bytes   uint64    `json:"bytes"`
	Reads   int       `json:"reads"`
	Refused int       `json:"refused"`
}

// MinuteOf converts m to its JSON form.
func MinuteOf(m admin.Minute) Minute { return Minute(m) }

// Console converts m to the console type.
func (m Minute) Console() admin.Minute { return admin.Minute(m) }

// Device is the JSON form of [admin.Device].
type Device struct {
	Client string       `json:"client"`
	Key    string       `json:"key,omitempty"`
	Seen   time.Time    `json:"seen"`
	Action admin.Action `json:"action"`
	Stream string       `json:"stream,omitempty"`
	Writes int          `json:"writes"`
	Reads  int          `json:"reads"`
}

// DeviceOf converts d to its JSON form.
func DeviceOf(d admin.Device) Device { return Device(d) }

// Console converts d to the console type.
func (d Device) Console() admin.Device { return admin.Device(d) }

// EpochStart is the JSON form of [admin.EpochStart].
type EpochStart struct {
	Epoch    uint32 `json:"epoch"`
	Position uint64 `json:"position"`
}

// EpochStartOf converts e to its JSON form.
func EpochStartOf(e admin.EpochStart) EpochStart { return EpochStart(e) }

// Console converts e to the console type.
func (e EpochStart) Console() admin.EpochStart { return admin.EpochStart(e) }

// Verdict is the JSON form of [admin.Verdict].
type Verdict struct {
	Answer   admin.Answer `json:"answer"`
	Position uint64       `json:"position"`
	Identity string       `json:"identity"`
	Head     uint64       `json:"head"`
	Behind   uint64       `json:"behind"`
}

// VerdictOf converts v to its JSON form.
func VerdictOf(v admin.Verdict) Verdict { return Verdict(v) }

// Console converts v to the console type.
func (v Verdict) Console() admin.Verdict { return admin.Verdict(v) }

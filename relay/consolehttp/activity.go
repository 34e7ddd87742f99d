package consolehttp

import (
	"time"

	"hearth/relay/console"
)

// Activity is the JSON form of [console.Activity].
type Activity struct {
	Minutes []Minute `json:"minutes"`
	Devices []Device `json:"devices"`
}

// ActivityOf converts a to its JSON form.
func ActivityOf(a console.Activity) Activity {
	return Activity{mapSlice(a.Minutes, MinuteOf), mapSlice(a.Devices, DeviceOf)}
}

// Console converts a to the console type.
func (a Activity) Console() console.Activity {
	return console.Activity{Minutes: mapSliceOrNil(a.Minutes, Minute.Console), Devices: mapSliceOrNil(a.Devices, Device.Console)}
}

// Minute is the JSON form of [console.Minute].
type Minute struct {
	Start   time.Time `json:"start"`
	Writes  int       `json:"writes"`
	Entries int       `json:"entries"`
	Bytes   uint64    `json:"bytes"`
	Reads   int       `json:"reads"`
	Refused int       `json:"refused"`
}

// MinuteOf converts m to its JSON form.
func MinuteOf(m console.Minute) Minute { return Minute(m) }

// Console converts m to the console type.
func (m Minute) Console() console.Minute { return console.Minute(m) }

// Device is the JSON form of [console.Device].
type Device struct {
	Client string         `json:"client"`
	Key    string         `json:"key,omitempty"`
	Seen   time.Time      `json:"seen"`
	Action console.Action `json:"action"`
	Stream string         `json:"stream,omitempty"`
	Writes int            `json:"writes"`
	Reads  int            `json:"reads"`
}

// DeviceOf converts d to its JSON form.
func DeviceOf(d console.Device) Device { return Device(d) }

// Console converts d to the console type.
func (d Device) Console() console.Device { return console.Device(d) }

// EpochStart is the JSON form of [console.EpochStart].
type EpochStart struct {
	Epoch    uint32 `json:"epoch"`
	Position uint64 `json:"position"`
}

// EpochStartOf converts e to its JSON form.
func EpochStartOf(e console.EpochStart) EpochStart { return EpochStart(e) }

// Console converts e to the console type.
func (e EpochStart) Console() console.EpochStart { return console.EpochStart(e) }

// Verdict is the JSON form of [console.Verdict].
type Verdict struct {
	Answer   console.Answer `json:"answer"`
	Position uint64         `json:"position"`
	Identity string         `json:"identity"`
	Head     uint64         `json:"head"`
	Behind   uint64         `json:"behind"`
}

// VerdictOf converts v to its JSON form.
func VerdictOf(v console.Verdict) Verdict { return Verdict(v) }

// Console converts v to the console type.
func (v Verdict) Console() console.Verdict { return console.Verdict(v) }

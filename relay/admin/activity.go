package admin

import "time"

// Activity summarizes recent client requests.
type Activity struct {
	// Minutes covers the last hour: always 60 elements, the current minute last.
	Minutes []Minute `json:"minutes"`

	// Devices lists recently seen clients, most recent first.
	Devices []Device `json:"devices"`
}

// Hour holds one counter for each of the last 60 minutes, the current minute last.
type Hour [60]uint16

// Minute counts the requests of one minute.
type Minute struct {
	Start   time.Time `json:"start"`
	Writes  int       `json:"writes"`  // batches
	Entries int       `json:"entries"` // entries written
	Bytes   uint64    `json:"bytes"`   // total size of the batch bodies
	Reads   int       `json:"reads"`   // pages
	Refused int       `json:"refused"`
}

// Device is a client, identified by its address and optional key.
type Device struct {
	Client string    `json:"client"`        // address without the port
	Key    string    `json:"key,omitempty"` // key ID; empty if it used no key
	Seen   time.Time `json:"seen"`
	Action Action    `json:"action"`           // its last request
	Stream string    `json:"stream,omitempty"` // stream of the last request, if any
	Writes int       `json:"writes"`           // batches since the relay started
	Reads  int       `json:"reads"`            // pages since the relay started
}

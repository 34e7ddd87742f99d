package admin

import "time"

// Activity summarizes recent client requests.
type Activity struct {
	// Minutes covers the last hour: always 60 elements, the current minute last.
	Minutes []Minute

	// Devices lists recently seen clients, most recent first.
	Devices []Device
}

// Hour holds one counter for each of the last 60 minutes, the current minute last.
type Hour [60]uint16

// Minute counts the requests of one minute.
type Minute struct {
	Start   time.Time
	Writes  int    // batches
	Entries int    // entries written
	Bytes   uint64 // total size of the batch bodies
	Reads   int    // pages
	Refused int
}

// Device is a client, identified by its address and optional key.
type Device struct {
	Client string // address without the port
	Key    string // key ID; empty if it used no key
	Seen   time.Time
	Action Action // its last request
	Stream string // stream of the last request, if any
	Writes int    // batches since the relay started
	Reads  int    // pages since the relay started
}

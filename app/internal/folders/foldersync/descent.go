package foldersync

import (
	"maps"
	"math"
)

// descent checks that a head whose vector includes the base really derives from the base.
//
// A counter follows the clock, so it also passes the versions that its device does not know of. That
// happens on cloned computers, which share a device, and on a computer that has lost its newest files
// together with the relay. [record.Previous] shows which version the author has replaced.
//
// After a restore of the relay, the log can lack the versions between the base and the head. They are
// taken to derive from the base if the log has had the base all the time, because a clone pulls the
// log before it makes a version. If this computer may have sent the base again, nothing is certain.
type descent struct {
	base      vector
	device    uint64
	lastReset uint64 // when the relay was last found restored or wiped, in Unix milliseconds

	known  vector // the highest counters of the versions so far
	logged bool   // the base is among these versions
	next   uint64 // this device's lowest counter after the base

	skippedHere      bool // by the version with that counter
	skippedElsewhere bool // by another device
}

func newDescent(base vector, device, lastReset uint64) *descent {
	return &descent{base: base, device: device, lastReset: lastReset, known: make(vector), next: math.MaxUint64}
}

// add examines the next ancestor of the head, in log order.
func (d *descent) add(v record) {
	var raised []uint64
	for device, counter := range v.Vector {
		if counter > d.known[device] {
			raised = append(raised, device)
		}
	}
	followsGap := len(raised) > 1 || len(raised) == 1 && v.Previous > d.known[raised[0]]

	own := d.base[d.device]
	if counter := v.Vector[d.device]; own > 0 && own < counter && counter < d.next {
		trustsGap := followsGap && d.logged && own > d.lastReset
		d.next = counter
		d.skippedHere = v.Previous != own && !trustsGap
	}

	if len(raised) == 1 && v.Run != 0 { // earlier releases write neither Run nor Previous
		author := raised[0]
		passesBase := v.Previous < d.base[author] && d.base[author] < v.Vector[author]
		d.skippedElsewhere = d.skippedElsewhere || passesBase && v.Previous == d.known[author]
	}

	for _, device := range raised {
		d.known[device] = v.Vector[device]
	}
	d.logged = d.logged || maps.Equal(v.Vector, d.base)
}

// isDisproved reports whether an ancestor of the head may have been made without the base.
func (d *descent) isDisproved() bool { return d.skippedHere || d.skippedElsewhere }
